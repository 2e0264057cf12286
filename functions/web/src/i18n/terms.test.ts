import { describe, expect, it } from 'vitest';
import type { InstanceKey } from '../api/types';
import { english, key, member } from '../cluster/fixture';
import { marksOf } from '../cluster/marks';
import { en } from './en';
import { wal } from './en-wal';

describe('the terms of an engine', () => {
  it('each replace a message', () => expect(Object.keys(wal).filter((name) => !(name.replace('wal.', '') in en))).toEqual([]));

  it.each<[InstanceKey['engine'], string]>([['mysql', 'errant transactions'], ['postgresql', 'diverged'], ['opengauss', 'diverged']])('mark a diverged server of %s', (engine, label) => {
    const server = { ...member('db2', 'db1'), key: { ...key('db2'), engine }, errantGtidSet: '1:0/10-0/20' };
    expect(marksOf(server, english.t)[0]?.label).toBe(label);
  });
});
