import { Button } from '@mantine/core';
import { useClipboard } from '@mantine/hooks';
import { useRef } from 'react';
import { useT } from '../i18n/I18n';

export function Copyable({ text }: { text: string }) {
  const t = useT();
  const clipboard = useClipboard();
  const block = useRef<HTMLPreElement>(null);
  const copy = () => {
    if (window.isSecureContext) return clipboard.copy(text);
    // Over plain http there is no clipboard API.
    getSelection()?.selectAllChildren(block.current!);
    document.execCommand('copy');
  };
  return (
    <div className="copyable">
      <pre ref={block}>{text}</pre>
      <Button variant="default" size="compact-sm" onClick={copy}>{t(clipboard.copied ? 'copied' : 'copy')}</Button>
    </div>
  );
}
