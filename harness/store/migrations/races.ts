/** `races.json`. */
import { each, fields, object, objectsIn, type Stored } from './convert.ts';

/** The comment of a long statement may have been cut off, but not its tags. */
const hasComment = ({ kind, text, tags }: Stored): boolean =>
  kind === 'statement' && (tags !== undefined || /--|\/\*|(^|\s)#/.test(String(text)));

const withoutLabels = object(({ labels: _, ...order }) => order);

/**
 * Before findings had fingerprints, the label of a statement depended on its comments, and so matches no statement now.
 * An order without labels is followed by counting its moves.
 */
const withUsableOrder = object((finding) =>
  finding.fingerprint === undefined && objectsIn(finding.lines).some(hasComment)
    ? fields({ order: withoutLabels })(finding)
    : finding,
);

export const racesFrom1 = fields({ results: each(fields({ findings: each(withUsableOrder) })) });
