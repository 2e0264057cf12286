import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { en } from '../en';
import { catalogue, say } from './zh-CN';

const read = (folder: string, only: RegExp): string => readdirSync(folder, { withFileTypes: true }).map((entry) => {
  const path = join(folder, entry.name);
  if (entry.isDirectory()) return /^(bin|obj)$/.test(entry.name) ? '' : read(path, only);
  return only.test(entry.name) ? readFileSync(path, 'utf8').replace(/^\s*\/\/.*/gm, '') : '';
}).join('\n');
const source = (folder: string, only = /\.cs$/) => read(join('../..', folder), only);

const hole = /\{(?:[^{}\n]|\{[^{}\n]*\})*\}/g;
const literal = new RegExp(String.raw`"((?:[^"{\\\n]|\\.|${hole.source})*)"`, 'g');

describe("the service's sentences in Chinese", { timeout: 60_000 }, () => {
  it('cover all that the analysis and the planner say', () => {
    const keys = new Set(Object.keys(catalogue).map((key) => key.replace(hole, '{}')));
    const sentences = [...(source('engines/core/Analysis') + source('engines/core/Planning') + source('engines/core/Health') + source('engines/core/Protection')).matchAll(literal)]
      .flatMap((m) => m[1]!.replace(hole, '{}').trim().replace(/\.$/, '').split(/\. |\.(?=\{)|(?<=\}) (?=[A-Z][a-z])/))
      .filter((sentence) => /[a-z]{2} [a-z]{2}/.test(sentence) && !sentence.startsWith('ham4db '));
    expect(sentences.length).toBeGreaterThan(200);
    expect(sentences.filter((sentence) => !keys.has(sentence))).toEqual([]);
  });

  it('are all still said by the service', () => {
    const all = source('engines') + source('functions/app');
    expect(Object.keys(catalogue).filter((key) => !key.split(hole).every((part) => all.includes(part)))).toEqual([]);
  });

  it('are each found, and lose no value', () => {
    const filled = (text: string) => text.replace(/\{(\d)\}/g, 'db$1:3306');
    for (const [english, local] of Object.entries(catalogue)) {
      expect(local.match(hole)?.sort(), english).toEqual(english.match(hole)?.sort());
      expect(say(filled(english)), english).toBe(filled(local));
    }
  });

  it.each([
    ['It cannot follow a:1: a:1 has purged transactions that it lacks (0-1-5).', '它无法跟随 a:1：a:1 已清除它缺少的事务（0-1-5）。'],
    ['a:1 is better: it is more up to date (this one is behind by 3 transactions).', 'a:1 更合适：它的数据更新（另一个落后 3 个事务）。'],
    ['a:1 waited for 1 of its replicas, and b:1, c:1, which may hold the only copy, cannot be reached: acknowledged transactions may be lost.', 'a:1 等待 1 个从库确认，而可能持有唯一副本的 b:1, c:1 无法连接：已确认的事务可能丢失。'],
    ['Disk on fire. Nothing was changed.', 'Disk on fire. 未做任何更改。'],
    ['Some other thing cannot be reached.', 'Some other thing cannot be reached.'],
  ])('%s', (english, expected) => expect(say(english)).toBe(expected));

  it('name every step of an operation', () => {
    const steps = [...source('engines/core/Operations', /^StepAction.*\.cs$/).matchAll(/const string \w+ = "([a-z-]{4,})"/g)].map((m) => `step.${m[1]}`);
    expect(steps).toContain('step.repoint-gtid');
    expect(steps.filter((step) => !(step in en))).toEqual([]);
  });

  it('name every step at a router, and every background job', () => {
    const steps = [...source('functions/app/Publishing/Routing').matchAll(/"(\w+-router)"/g)].map((m) => `step.${m[1]}`);
    const jobs = [...source('functions/app').matchAll(/Function\(DurableNames\.(\w+)\)\][^{;]*?OrchestrationTrigger/g)].map((m) => `work.orchestration.${m[1]}`);
    expect([...steps, ...jobs]).toEqual(expect.arrayContaining(['step.hold-router', 'work.orchestration.RecoverCluster']));
    expect([...steps, ...jobs].filter((name) => !(name in en))).toEqual([]);
  });
});
