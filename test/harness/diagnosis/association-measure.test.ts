import { expect, test } from 'vitest';
import { nodeHypotheses } from '../../../harness/diagnosis/association-hypotheses.ts';
import { scoreHypotheses } from '../../../harness/diagnosis/association-measure.ts';

test('no hypothesis is significant for a crash in a run without operations', () => {
  expect(scoreHypotheses(nodeHypotheses(['n1', 'n2']), []).map(({ chance }) => chance)).toEqual([1, 1]);
});
