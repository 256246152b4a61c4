import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Body, messageOf, parseMessage } from '../../../../../harness/extensions/maelstrom/environment/message.ts';
import { createServices } from '../../../../../harness/extensions/maelstrom/environment/services.ts';

describe('the services', () => {
  it('lin-kv reads, writes, compares and creates', () => {
    const store = createServices(1)['lin-kv'];
    const kv = (body: Body) => store(body, 'n0');
    expect(kv({ type: 'read', key: 1 })).toMatchObject({ type: 'error', code: 20 });
    expect(kv({ type: 'cas', key: 1, from: 0, to: 1 })).toMatchObject({ code: 20 });
    expect(kv({ type: 'cas', key: 1, from: 0, to: [1], create_if_not_exists: true })).toEqual({ type: 'cas_ok' });
    expect(kv({ type: 'cas', key: 1, from: 0, to: 2, create_if_not_exists: true })).toMatchObject({ code: 22 });
    expect(kv({ type: 'cas', key: 1, from: [1], to: null })).toEqual({ type: 'cas_ok' });
    expect(kv({ type: 'read', key: 1 })).toEqual({ type: 'read_ok', value: null });
    expect(kv({ type: 'read', key: '1' })).toMatchObject({ code: 20 });
    kv({ type: 'write', key: { a: 1, b: 2 }, value: 3 });
    expect(kv({ type: 'read', key: { b: 2, a: 1 } }).value).toBe(3);
    expect(kv({ type: 'delete', key: 1 })).toMatchObject({ code: 10 });
  });

  it('seq-kv answers from one sequence of states, in which no sender goes back, and some reads are stale', () => {
    const steps = fc.array(fc.tuple(fc.nat(2), fc.nat(1), fc.boolean()), { minLength: 50, maxLength: 200 });
    let stale = 0;
    const property = fc.property(fc.nat(), steps, (seed, requests) => {
      const kv = createServices(seed)['seq-kv'];
      const states: Record<number, number>[] = [{}];
      const earliest = [0, 0, 0];
      for (const [at, [sender, key, isWrite]] of requests.entries()) {
        const { value } = kv({ type: isWrite ? 'write' : 'read', key, value: at }, `n${sender}`);
        if (isWrite) earliest[sender] = states.push({ ...states.at(-1), [key]: at }) - 1;
        else earliest[sender] = states.findIndex((state, index) => index >= earliest[sender]! && state[key] === value);
        expect(earliest[sender]).toBeGreaterThanOrEqual(0);
        if (!isWrite && value !== states.at(-1)![key]) stale++;
      }
    });
    fc.assert(property, { seed: 1, numRuns: 50 });
    expect(stale).toBeGreaterThan(100);
  });

  it('lww-kv may miss the last write at first, and converges to it', () => {
    const firstReads = Array.from({ length: 20 }, (_, seed) => {
      const kv = createServices(seed)['lww-kv'];
      for (const value of [1, 2, 3]) kv({ type: 'write', key: 'x', value }, 'n0');
      const reads = Array.from({ length: 100 }, () => kv({ type: 'read', key: 'x' }, 'n0').value);
      expect(new Set(reads.slice(-20))).toEqual(new Set([3]));
      return reads[0];
    });
    expect(new Set(firstReads).size).toBeGreaterThan(1);
  });

  it('lin-tso counts from 0', () => {
    const oracle = createServices(1)['lin-tso'];
    expect(['n0', 'n1', 'n0'].map((node) => oracle({ type: 'ts' }, node).ts)).toEqual([0, 1, 2]);
  });

  it('keep 64-bit integers exact', () => {
    const kv = createServices(1)['lin-kv'];
    const ask = (fields: string) => {
      const message = parseMessage(`{"src":"n0","dest":"lin-kv","body":{"key":"k",${fields}}}`, () => true);
      if (typeof message === 'string') throw new Error(message);
      return messageOf('lin-kv', 'n0', kv(message.body, 'n0')).text;
    };
    const value = '[9007199254740993,"9007199254740993",0.12345678901234568]';
    ask(`"type":"write","value":${value}`);
    expect(ask('"type":"read"')).toContain(`"value":${value}`);
    expect(ask(`"type":"cas","from":${value.replace('993,', '992,')},"to":1`)).toContain('"code":22');
  });
});
