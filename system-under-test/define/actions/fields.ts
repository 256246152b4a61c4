/** The schemas of `members` and `admin`. */
import { z } from 'zod';
import { duration, expression, request, requestFields, template, templates } from '../common-fields.ts';
import { fields } from '../source.ts';
import type { ActionTarget } from './definition.ts';

export const stepFields = {
  ...requestFields,
  method: requestFields.method.unwrap().optional().describe('HTTP method; default: GET'),
  path: requestFields.path.optional(),
  command: z
    .array(template)
    .min(1)
    .optional()
    .describe('instead of a request: a program and its arguments, which can use host and port'),
  environment: templates.optional().describe('with command: its environment variables'),
  inContainer: z.boolean().optional().describe("with command: runs it in the node's container, as docker exec does"),
  succeeds: expression.optional().describe('condition on status, headers and body; default: HTTP 2xx, or exit code 0'),
};

export function requireRequestOrCommand(
  given: z.output<z.ZodObject<typeof stepFields>>,
  context: z.RefinementCtx,
): void {
  const reject = (field: string, message: string): void => context.addIssue({ code: 'custom', path: [field], message });
  const ofRequest = Object.keys(requestFields).find((name) => name in given);
  if (given.command !== undefined) {
    if (ofRequest !== undefined) reject(ofRequest, "this field cannot be combined with 'command'");
  } else if (given.path === undefined) reject('path', "expected either 'path' or 'command'");
  else if (given.environment !== undefined) reject('environment', "this field needs 'command'");
  else if (given.inContainer !== undefined) reject('inContainer', "this field needs 'command'");
  else if (given.body !== undefined && given.text !== undefined)
    reject('text', 'expected either body or text, not both');
}

/** One mapping rather than a union, so that an error names the wrong field and not the other alternative. */
const step = fields(stepFields).superRefine(requireRequestOrCommand);

const steps = z.union([step, z.array(step).min(1)]);

const fieldsWith = <Action extends z.ZodType>(action: Action) => ({
  members: fields({
    list: action.optional().describe('returns the member list of the leader'),
    request: request.optional().describe('instead of list: one HTTP request, whose status is not checked'),
    voters: expression
      .default('body')
      .describe(
        'all voting members, as an object: the key is the node or its peer address, the value is used as `member` in remove, add and transfer',
      ),
    remove: action.describe('removes {{member}}, which is {{node}} at {{peer}}'),
    add: action.describe('adds {{node}}, which other nodes reach at {{peer}}; it has no data'),
    startsFirst: z
      .boolean()
      .default(false)
      .describe('a new member starts before add, as it must if it catches up before it votes; otherwise afterwards'),
    transfer: action.optional().describe('makes {{member}} the leader'),
    timeout: duration.default('3s').describe('time limit of each action'),
  })
    .refine((given) => 'list' in given !== 'request' in given, "expected either 'list' or 'request'")
    .optional()
    .describe('actions on the leader that change the membership; changes are verified against the member list'),
  admin: z
    .record(
      z.string(),
      fields({
        run: action.describe('a request or a command, or several in order, each of which can use the previous body'),
        role: z.string().optional().describe('with roles: the role whose nodes it runs on; default: clientsUse'),
        timeout: duration.default('10s').describe('time limit on one node'),
      }),
    )
    .refine((given) => Object.keys(given).length > 0, 'expected at least one action')
    .optional()
    .describe('actions for --nemesis admin, such as a snapshot or a compaction, by name'),
});

export type ActionFunction = (target: ActionTarget, subject: object) => unknown;
export type Step = z.output<typeof step>;
export type Action = z.output<typeof steps> | ActionFunction;

export const actionFields = fieldsWith(steps);
export const actionFieldsWithFunctions = fieldsWith(
  z.union([...steps.options, z.custom<ActionFunction>((given) => typeof given === 'function')]),
);

export type ValidActions = z.output<z.ZodObject<typeof actionFieldsWithFunctions>>;
