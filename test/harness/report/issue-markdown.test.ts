import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { collectHistoryData } from '../../../harness/report/collect.ts';
import { formatOperation } from '../../../harness/report/data/format.ts';
import { rowOf } from '../../../harness/report/data/operations.ts';
import { markdown, maxIssueLength, type Part } from '../../../harness/report/issue/markdown.ts';
import { barsAsText } from '../../../harness/report/page/first-screen/bars.ts';
import { sampleHistory } from './sample-history.ts';

test('text bars start and end in the order of their events', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 1e6 }), fc.integer({ min: 1, max: 12 }), (seed, number) => {
      const { operations } = collectHistoryData(historyOf(sampleHistory({ operations: 12, seed, workers: 5 }).events));
      const rows = Array.from({ length: number }, (_, row) => rowOf(operations, row));
      const lines = barsAsText(rows, formatOperation).split('\n');
      const places = rows.flatMap((row, at) => [
        { event: row.index, column: lines[at]!.indexOf('|-') },
        ...(row.outcome === 'unknown' ? [] : [{ event: row.completionIndex!, column: lines[at]!.length - 1 }]),
      ]);
      const inOrder = places.sort((a, b) => a.event - b.event).map(({ column }) => column);
      expect(inOrder).toEqual([...inOrder].sort((a, b) => a - b));
      expect(new Set(inOrder).size).toBe(inOrder.length);
      for (const [at, row] of rows.entries()) expect(lines[at]).toContain(formatOperation(row));
    }),
    { seed: 5, numRuns: 200 },
  );
});

test('keys and values are escaped in Markdown and trigger no mentions', () => {
  const text = markdown([
    { heading: '<b>lost</b> @team/x #12', level: 3 },
    { prose: '' },
    { prose: 'a_b [c](d)' },
    { code: '```\n# no', language: 'text' },
  ]);
  expect(text).toBe('### \\<b\\>lost\\</b\\> `@team/x` `#12`\n\na\\_b \\[c\\](d)\n\n````text\n```\n# no\n````\n');
});

test('a file name cannot close its collapsed block, and control characters are shown', () => {
  expect(markdown([{ summary: '</details>\n', code: '\x1b[2J', language: 'text' }])).toBe(
    '<details><summary><code>&#60;/details&#62;&#10;</code></summary>\n\n```text\n\\u001b[2J\n```\n\n</details>\n',
  );
});

test('only the longest parts are shortened to fit into an issue, and they say so', () => {
  const long: Part = { code: 'a line of a log\n'.repeat(50_000), language: 'text' };
  const parts: Part[] = [long, { prose: '*'.repeat(70_000) }, long, { code: 'npx faultline replay', language: 'sh' }];
  const text = markdown(parts);
  expect(text.replaceAll('\n', '\r\n').length).toBeLessThanOrEqual(maxIssueLength);
  expect(text.length).toBeGreaterThan(maxIssueLength / 2);
  expect(text.match(/more characters do not fit into an issue/g)).toHaveLength(3);
  expect(text.match(/^```/gm)).toHaveLength(6);
  expect(text).toMatch(/```sh\nnpx faultline replay\n```\n$/);
});
