import { fill } from '../fill';

/** Puts a text of the service into the reader's language. What the catalogue lacks, such as a database's own error, stays as it is. */
export type Say = (text: string) => string;

const names = /^[^\s,]+(?:(?:, | and )[^\s,]+)*$/;
// Texts may come from servers: these bound the work.
const deepest = 4;
const longest = 4000;

/** The values between a template's fixed parts; null where the text is not of that template. */
function valuesOf(text: string, parts: string[]): string[] | null {
  if (parts.length === 1) return text === parts[0] ? [] : null;
  if (!text.startsWith(parts[0]!) || !text.endsWith(parts.at(-1)!)) return null;
  const values: string[] = [];
  let at = parts[0]!.length;
  for (let i = 1; i < parts.length; i++) {
    const part = parts[i]!;
    const next = i === parts.length - 1 ? text.length - part.length : text.indexOf(part, at);
    if (next < at) return null;
    values.push(text.slice(at, next));
    at = next + part.length;
  }
  return values;
}

/** Plans, steps and errors are stored as English sentences, so the English template is the key, as in gettext, and the values are read back out of the sentence. */
export function translator(catalogue: Record<string, string>, fullStop: string): Say {
  const templates = Object.entries(catalogue).map(([english, local]) => ({ parts: english.split(/\{\d\}/), local })).sort((a, b) => b.parts.join('').length - a.parts.join('').length);

  function clause(text: string, depth: number): string | null {
    if (depth > deepest || text.length > longest) return null;
    const fitting = templates.flatMap(({ parts, local }) => {
      const values = valuesOf(text, parts);
      return values ? [{ local, values, subject: parts[0] === '' ? values[0]! : '' }] : [];
    });
    // A template that begins with a value would also swallow the beginning of another sentence.
    const best = fitting.find((f) => f.subject === '' || names.test(f.subject)) ?? fitting.find((f) => clause(f.subject, depth + 1) !== null);
    return best ? fill(best.local, Object.fromEntries(best.values.map((value, i) => [i, clause(value, depth + 1) ?? value]))) : null;
  }

  const line = (text: string) => text.split(/(?<=\. )/).map((sentence) => {
    const bare = sentence.replace(/\. ?$/, '');
    const local = clause(bare, 0);
    return local === null ? sentence : local + (bare === sentence ? '' : fullStop);
  }).join('');
  return (text) => text.split('\n').map(line).join('\n');
}
