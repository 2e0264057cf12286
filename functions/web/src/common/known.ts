import type { Translate } from '../i18n/I18n';
import { en, type MessageName } from '../i18n/en';

/** What the service calls something, in the reader's language; its own word where there is none for it yet. */
export function known(kind: 'problem' | 'step', word: string, t: Translate): string {
  const webhook = kind === 'step' && /^(tell|ask)-(.+)/.exec(word);
  if (webhook) return t(webhook[1] === 'tell' ? 'step.tell' : 'step.ask', { name: webhook[2]! });
  return `${kind}.${word}` in en ? t(`${kind}.${word}` as MessageName) : word;
}
