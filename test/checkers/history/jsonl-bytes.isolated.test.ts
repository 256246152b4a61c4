import { describe, expect, test } from 'vitest';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import type { EventScan } from '../../../checkers/history/formats/event-scan.ts';
import {
  type EventSink,
  JsonLinesReader,
  serializeEvent,
  writeJsonLines,
} from '../../../checkers/history/formats/jsonl.ts';
import { JsonBytesReader } from '../../../checkers/history/formats/jsonl-bytes.ts';
import { Pairing, type PairingOptions } from '../../../checkers/history/pairing.ts';
import type { Problem } from '../../../checkers/history/problem.ts';
import { Random } from '../linearizability/random.ts';
import { dumpPaired } from './dump.ts';
import { pick, recorded } from './recorded.ts';

const encoder = new TextEncoder();
const rounds = 800;

/** Records a reader's calls, in order. */
class Log implements EventSink {
  readonly said: [string, LooseEvent | Problem, number?][] = [];
  take(event: LooseEvent, line: number): void {
    this.said.push(['event', { ...event, extra: undefined } as LooseEvent, line]);
  }
  refuse(problem: Problem): void {
    this.said.push(['refused', problem]);
  }
  warn(problem: Problem): void {
    this.said.push(['warned', problem]);
  }
}

/** Pairs events, and counts those that took the fast and the slow path. */
class Counting extends Pairing {
  short = 0;
  long = 0;
  override take(event: LooseEvent, line: number): void {
    this.long++;
    super.take(event, line);
  }
  override takeScanned(scan: EventScan, line: number): boolean {
    const taken = super.takeScanned(scan, line);
    if (taken) this.short++;
    return taken;
  }
}

function pushText(reader: JsonLinesReader, text: string): void {
  reader.push(text);
  reader.end();
}

/** Pushes chunks of random length that reuse one buffer, as reads of a file do. */
function pushBytes(reader: JsonBytesReader, bytes: Uint8Array, random: Random): void {
  const buffer = new Uint8Array(1000);
  const longest = pick(random, [1, 3, 20, 100, 1000]);
  for (let at = 0; at < bytes.length; ) {
    const length = Math.min(bytes.length - at, 1 + random.below(longest));
    buffer.fill(0xff);
    buffer.set(bytes.subarray(at, at + length));
    reader.push(buffer.subarray(0, length));
    at += length;
  }
  reader.end();
}

/** Mutates some lines. Most results are invalid, or events in another notation. */
function mutated(random: Random, text: string): string {
  const lines = text.split('\n');
  const changes: ((line: string) => string)[] = [
    (line) => line.replace(/,/g, ', '),
    (line) => line.replace(/^(.)"index":(\d+),"time":(\d+)/, '$1"time":$3,"index":$2'),
    (line) => line.replace(/,"time":\d+/, ''),
    (line) => line.replace(/"index":\d+,/, ''),
    (line) => line.replace(/}$/, ',"extra":1}'),
    (line) => line.replace(/"node":"n/, '"node":"\\u006e'),
    (line) => line.replace(/:(\d)/, ':0$1'),
    (line) => line.replace(/:(\d)/, ':-$1'),
    (line) => line.replace(/(\d),/, '$1.0,'),
    (line) => line.replace(/(\d),/, '$1e1,'),
    (line) => `${line}\r`,
    (line) => ` ${line}`,
    (line) => `${line} `,
    () => '',
    () => '  ',
    (line) => line + line,
    (line) => `\uFEFF${line}`,
    (line) => line.slice(0, random.below(line.length + 1)),
    (line) => splice(line, random.below(line.length + 1), 0, pick(random, [...'{}[]",:0- \\\u0001ä'])),
    (line) => splice(line, random.below(line.length + 1), 1, pick(random, [...'{}[]",:019-ntfk'])),
    (line) => splice(line, random.below(line.length + 1), 1, ''),
  ];
  for (let i = 1 + random.below(3); i > 0; i--) {
    const at = random.below(lines.length);
    lines[at] = pick(random, changes)(lines[at]!);
  }
  return lines.join('\n');
}

const splice = (line: string, at: number, remove: number, insert: string): string =>
  line.slice(0, at) + insert + line.slice(at + remove);

describe('reading bytes matches reading text', () => {
  test.each([
    ['as recorded', 0, 0],
    ['with wrong events', 0.05, 0],
    ['with lines that were changed', 0, 1],
    ['with both', 0.02, 0.7],
  ])('same history and same messages: %s', (_, wrong, mutating) => {
    let histories = 0;
    const ways = { short: 0, long: 0 };
    for (let seed = 1; seed <= rounds; seed++) {
      const random = new Random(seed);
      const options: PairingOptions = { reuse: random.chance(0.5) ? 'accept' : 'refuse' };
      let text = writeJsonLines(recorded(random, random.below(40), { wrong }));
      if (random.chance(mutating)) text = mutated(random, text);
      if (random.chance(0.1)) text = text.slice(0, -1);
      const slow = new Pairing(options);
      const fast = new Counting(options);
      pushText(new JsonLinesReader(slow), text.replaceAll(/(?<=^|\n)\uFEFF/g, ''));
      pushBytes(new JsonBytesReader(fast), encoder.encode(text), random);
      const expected = slow.finish();
      expect(dumpPaired(fast.finish()), `seed ${seed}`).toEqual(dumpPaired(expected));
      if (expected.kind === 'history') histories++;
      ways.short += fast.short;
      ways.long += fast.long;
    }
    expect(histories).toBeGreaterThan(rounds / 20);
    expect(ways.short).toBeGreaterThan(3 * rounds);
    expect(ways.long).toBeGreaterThan(rounds);
  });

  test('same events, for a sink that builds no history', () => {
    for (let seed = 1; seed <= rounds; seed++) {
      const random = new Random(seed);
      let text = writeJsonLines(recorded(random, random.below(20), { wrong: 0.05 }));
      if (random.chance(0.5)) text = mutated(random, text);
      const slow = new Log();
      const fast = new Log();
      pushText(new JsonLinesReader(slow), text.replaceAll(/(?<=^|\n)\uFEFF/g, ''));
      pushBytes(new JsonBytesReader(fast), encoder.encode(text), random);
      expect(fast.said, `seed ${seed}`).toEqual(slow.said);
    }
  });
});

test('all events that the recorder writes for plain clients take the fast path', () => {
  const plain = { process: 1, f: 'cas', key: 'k', node: 'n1', phase: 'final' };
  const lines = [
    { index: 0, time: 0, type: 'invoke', ...plain, value: [1, null] },
    { index: 1, time: 123_456_789_012_345, type: 'ok', ...plain, value: [1, null], result: false },
    { index: 2, time: 2 ** 53 - 1, type: 'invoke', ...plain, value: -12_345_678_901 },
    { index: 3, time: 2 ** 53 - 1, type: 'info', ...plain, error: ['timeout', 5, true, ''] },
  ] as const;
  const pairing = new Counting();
  const reader = new JsonBytesReader(pairing);
  reader.push(encoder.encode(writeJsonLines(lines)));
  reader.end();
  expect(pairing).toMatchObject({ short: 4, long: 0 });
});

test('a line is read as soon as its newline arrives', () => {
  const log = new Log();
  const reader = new JsonBytesReader(log);
  const event = { index: 0, time: 0, process: 0, type: 'invoke', f: 'read' } as const;
  reader.push(encoder.encode(serializeEvent(event)));
  expect(log.said).toEqual([]);
  reader.push(encoder.encode('\n'));
  expect(log.said).toEqual([['event', event, 1]]);
});

describe('bytes that are not UTF-8', () => {
  const good = '{"index":0,"time":0,"process":0,"type":"invoke","f":"read"}\n';
  test.each([
    ['in a text', [0xff]],
    ['half a character before a newline', [0xc3, 0x0a]],
    ['a surrogate', [0xed, 0xa0, 0x80, 0x0a]],
  ])('%s stop reading with an error', (_, bad) => {
    const log = new Log();
    const reader = new JsonBytesReader(log);
    const line = encoder.encode('{"index":1,"time":0,"process":0,"type":"ok","f":"');
    reader.push(new Uint8Array([...encoder.encode(good), ...line, ...bad, ...encoder.encode(`"}\n${good}`)]));
    reader.push(encoder.encode(good));
    reader.end();
    expect(log.said.map(([kind]) => kind)).toEqual(['event', 'refused']);
    expect(log.said[1]![1]).toMatchObject({ line: 2, what: expect.stringContaining('not valid UTF-8') });
  });

  test('a partial character at the end is an incomplete last line', () => {
    const log = new Log();
    const reader = new JsonBytesReader(log);
    reader.push(new Uint8Array([...encoder.encode(good.trimEnd()), 0xc3]));
    reader.end();
    expect(log.said).toEqual([['warned', { line: 1, what: 'the last line is incomplete', right: 'it is dropped' }]]);
  });
});
