/** The schemas of `bootstrap`, `afterStart` and `repair`. */
import { z } from 'zod';
import { expression } from '../common-fields.ts';
import type { Bootstrap } from '../definition.ts';
import { fields } from '../source.ts';
import { type ActionFunction, requireRequestOrCommand, stepFields } from './fields.ts';

const savingFields = {
  ...stepFields,
  on: z
    .literal('first')
    .optional()
    .describe('runs on the first node instead, as a join may have to; node and peer still describe the other node'),
  secrets: z
    .record(z.string().regex(/^[A-Za-z]\w*$/, 'expected a name of letters and digits, as in token'), expression)
    .optional()
    .describe('values from status, headers and body, which later steps and operations use as secrets.NAME'),
};

const bootstrapStep = fields({
  ...savingFields,
  for: z
    .enum(['first', 'others', 'all'], 'expected first, others or all')
    .optional()
    .describe('the nodes for which the step runs, one after the other; default: first'),
}).superRefine(requireRequestOrCommand);

const bootstrap = z
  .array(bootstrapStep)
  .describe(
    'requests or commands that form the cluster once its nodes have started; each is repeated until it succeeds',
  );

const nodeSteps = z.array(fields(savingFields).superRefine(requireRequestOrCommand));

const afterStart = nodeSteps.describe(
  'requests or commands that run after every start of a node, such as an unseal; the first time, after bootstrap',
);

const repair = nodeSteps.describe(
  'requests or commands that run for each node once the faults are healed, such as a rejoin; they must not harm a healthy node',
);

const code = <Call>() => z.custom<Call>((given) => typeof given === 'function');

export const startStepFields = {
  bootstrap: bootstrap.optional(),
  afterStart: afterStart.optional(),
  repair: repair.optional(),
};

export const startStepFieldsWithFunctions = {
  bootstrap: z.union([bootstrap, code<Bootstrap>()]).optional(),
  afterStart: z.union([afterStart, code<ActionFunction>()]).optional(),
  repair: z.union([repair, code<ActionFunction>()]).optional(),
};

export type BootstrapStep = z.output<typeof bootstrapStep>;
export type ValidStartSteps = z.output<z.ZodObject<typeof startStepFieldsWithFunctions>>;
