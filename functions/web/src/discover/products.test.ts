import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { engines, products } from './products';

const manual = (page: string) => readFileSync(`../../docs/${page}.md`, 'utf8');

it.each(['mysql', 'postgresql'])('offers the grants of the manual for %s', (engine) => {
  const documented = manual(engine).split('## The account')[1]!.split('\n#')[0]!.match(/(?<=^ {4})GRANT .*/gm)!;
  expect(products.filter((p) => p.engine === engine).flatMap((p) => p.account.slice(1)).sort()).toEqual(documented.sort());
});

it('names keys that exist', () => {
  const keys = Object.values(engines).flatMap((e) => [...Object.keys(e.settings), ...e.anyOf]);
  expect(keys.filter((key) => !manual('configuration').includes(`\n- \`${key}\``))).toEqual([]);
});
