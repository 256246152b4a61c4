import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { NodeState } from '../../../harness/diagnosis/node-spans.ts';
import { sceneOf } from '../../../harness/report/page/first-screen/scene.ts';
import type { PictureContent, Scene } from '../../../harness/report/page/first-screen/shapes.ts';
import { textWidth } from '../../../harness/report/page/first-screen/text-width.ts';

const nodes = ['n1', 'n2', 'n3'];
const states: readonly NodeState[] = ['killed', 'paused', 'cut off', 'wrong clock', 'leader'];
const atNs = fc.integer({ min: 0, max: 10_000_000_000 });
const stretch = fc.tuple(atNs, atNs).map(([a, b]) => ({ fromNs: Math.min(a, b), toNs: Math.max(a, b) }));
const words = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 60 });

const subject: fc.Arbitrary<PictureContent> = fc.record({
  window: stretch.map(({ fromNs, toNs }) => ({ fromNs, toNs: toNs + 1_000_000 })),
  nodes: fc.constant(nodes),
  spans: fc.array(
    fc
      .tuple(fc.constantFrom(...nodes), fc.constantFrom(...states), words, stretch)
      .map(([node, state, text, times]) => ({ node, state, text, ...times })),
    { maxLength: 12 },
  ),
  operations: fc
    .array(
      fc.tuple(fc.constantFrom(...nodes, 'client 7'), fc.constantFrom('culprit', 'cause', 'witness'), words, stretch),
      { maxLength: 8 },
    )
    .map((all) =>
      all.map(([row, role, text, times], operation) => ({ operation, row, role, text, atNs: times.toNs, ...times })),
    ),
});

interface Rectangle {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

const rectangles = ({ texts }: Scene): Rectangle[] =>
  texts.map(({ x, y, text, anchor = 'start' }) => {
    const width = textWidth(text);
    const left = x - width * { start: 0, middle: 0.5, end: 1 }[anchor];
    return { left, right: left + width, top: y - 10, bottom: y + 3 };
  });

const overlap = (a: Rectangle, b: Rectangle): boolean =>
  a.left < b.right - 0.01 && b.left < a.right - 0.01 && a.top < b.bottom && b.top < a.bottom;

describe('the picture of a failure', () => {
  test('labels never overlap or overflow, for any content and width', () => {
    fc.assert(
      fc.property(subject, fc.integer({ min: 300, max: 1600 }), (shown, width) => {
        const scene = sceneOf(shown, width);
        const all = rectangles(scene);
        for (const [at, one] of all.entries()) {
          expect(one.left).toBeGreaterThanOrEqual(-0.01);
          expect(one.right).toBeLessThanOrEqual(width + 0.01);
          expect(one.bottom).toBeLessThanOrEqual(scene.height);
          expect(all.slice(at + 1).filter((other) => overlap(one, other))).toEqual([]);
        }
      }),
      { seed: 17, numRuns: 400 },
    );
  });

  test('operation labels never overlap the faults of their node', () => {
    fc.assert(
      fc.property(subject, (shown) => {
        const scene = sceneOf(shown, 900);
        const blocks = scene.boxes
          .filter(({ tone }) => states.includes(tone as NodeState) && tone !== 'leader')
          .map(({ x, y, width, height }) => ({ left: x, right: x + width, top: y, bottom: y + height }));
        const ofOperations = scene.texts.filter(({ operation }) => operation !== undefined);
        for (const text of rectangles({ ...scene, texts: ofOperations })) {
          expect(blocks.filter((block) => overlap(text, block))).toEqual([]);
        }
      }),
      { seed: 18, numRuns: 400 },
    );
  });

  test('draws every operation, highlights the culprit, and shows the time of one outside the window', () => {
    const scene = sceneOf(
      {
        window: { fromNs: 0, toNs: 1e9 },
        nodes,
        spans: [],
        operations: [
          { operation: 4, role: 'cause', row: 'n1', text: 'writes 1 to x: ok', atNs: 2e8, fromNs: 1e8, toNs: 2e8 },
          {
            operation: 9,
            role: 'culprit',
            row: 'n2',
            text: 'reads x: nil',
            atNs: 32.04e9,
            fromNs: 32.038e9,
            toNs: 32.04e9,
          },
        ],
      },
      1000,
    );
    const labels = scene.texts.filter(({ operation }) => operation !== undefined);
    expect(labels.map(({ text, tone }) => [text, tone])).toEqual([
      ['writes 1 to x: ok', 'text'],
      ['▸ 32.040 s reads x: nil', 'culprit'],
    ]);
  });

  test('an operation label wraps in a mobile viewport', () => {
    const text = 'reads s14: 83 elements, 84 is missing';
    const operations = [
      { operation: 9, role: 'culprit' as const, row: 'n2', text, atNs: 32e9, fromNs: 32e9, toNs: 32e9 },
    ];
    const scene = sceneOf({ window: { fromNs: 0, toNs: 1e9 }, nodes, spans: [], operations }, 340);
    const labels = scene.texts.filter(({ operation }) => operation !== undefined);
    expect(labels.map(({ text }) => text).join(' ')).toBe(`▸ 32.000 s ${text}`);
  });
});
