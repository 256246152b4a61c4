import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { packMessages, unpackMessages } from '../../../../harness/report/data/messages.ts';
import { readMessages } from '../../../../harness/report/messages/read-messages.ts';
import { writeReport } from '../../../../harness/report/write-report.ts';
import { files } from '../../../../harness/store/names.ts';
import { embedded } from '../embedded.ts';
import { writeSampleRun } from '../sample-store.ts';
import { journalOf, messagesOf, type Sent } from './sample-journal.ts';

let store: string;
let path: string;
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'faultline-messages-'));
  path = join(store, files.messages);
});
afterAll(() => rm(store, { recursive: true, force: true }));

test('a small journal is embedded whole, without the lines that are not messages', async () => {
  const sent: Sent[] = [
    [1, 'c0', 'n0', { type: 'echo', msg_id: 1, echo: 'é</script>' }],
    [2, 'c1', 'n0', { type: 'echo', msg_id: 1 }, 'down'],
    [9e6, 'n0', 'c0', { type: 'echo_ok', in_reply_to: 1 }, 'in-flight'],
  ];
  await writeFile(path, `${journalOf(sent).replace('\n', '\n… omitted …\nnull\n')}{"id":3,"sr`);
  const messages = await readMessages(path, []);
  expect(messages).toEqual({ list: messagesOf(sent), focus: [], total: 3, gaps: [], isJournalCut: true });
  expect(unpackMessages(packMessages(messages))).toEqual(messages);
});

test('of a large journal it keeps the surroundings of the violation, mentions of its element, and the start', async () => {
  const sent = Array.from({ length: 16_000 }, (_, ms): Sent => [ms, 'n0', 'n1', { type: 'ping', pad: 'x'.repeat(99) }]);
  sent[9000] = [9000, 'c0', 'n0', { type: 'broadcast', message: 77777 }];
  sent[14_000] = [14_000, 'n0', 'n1', { type: 'gossip', message: 77777 }, 'cut'];
  await writeFile(path, journalOf(sent));
  const add = { f: 'broadcast', node: 'n0', key: undefined, input: '77777', invokedNs: 9e9, completedNs: undefined };
  const { list, focus, total, gaps, isJournalCut } = await readMessages(path, [add], 2 ** 20);
  expect({ total, isJournalCut }).toEqual({ total: 16_000, isJournalCut: false });
  expect(focus.map((at) => list[at]!.id)).toEqual([9000, 14_000]);
  expect(list.length).toBeLessThan(5000);
  const ids = new Set(list.map(({ id }) => id));
  expect([0, 8900, 9500].filter((id) => !ids.has(id))).toEqual([]);
  const isInGap = (ms: number): boolean => gaps.some(({ fromNs, toNs }) => fromNs <= ms * 1e6 && ms * 1e6 <= toNs);
  expect([...sent.keys()].filter((ms) => ids.has(ms) === isInGap(ms))).toEqual([14_000]);
});

test('a report has no message data without a journal, and names a journal that cannot be read', async () => {
  const run = await writeSampleRun(store, { operations: 5, seed: 1 });
  const page = async (): Promise<string> => readFile(await writeReport(run), 'utf8');
  expect(await page()).not.toContain('id="journal"');
  await mkdir(join(run, files.messages));
  expect(embedded(await page()).problems).toEqual([expect.stringContaining('messages.jsonl cannot be read')]);
});
