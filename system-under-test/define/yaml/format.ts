/**
 * The schema of a system file: how nodes start, how their status is queried, and each operation's requests and response
 * rules. `binding.schema.json` is generated from it.
 */

import { z } from 'zod';
import type { HookName } from '../../contract/external.ts';
import { streamFormats } from '../../contract/http.ts';
import type { Json } from '../../contract/json.ts';
import { actionFields } from '../actions/fields.ts';
import { startStepFields } from '../actions/step-fields.ts';
import {
  commonFields,
  digestNeedsApplied,
  expression,
  request,
  roleFields,
  statusFields,
  template,
} from '../common-fields.ts';
import { canBeServed, type OperationName, operationForms } from '../operation-forms.ts';
import { setupFields } from '../setup/fields.ts';
import { fields } from '../source.ts';
import { readyWithin, startSchema, tlsSchema } from '../start-fields.ts';
import { type SystemFields, shapeOf } from '../system-fields.ts';

const outcomes = ['ok', 'failed', 'unknown', 'next', 'again'] as const;

const rule = fields({
  when: expression
    .optional()
    .describe('condition on status, headers and body; without it, the rule matches every response'),
  ok: expression.optional().describe('the operation succeeded; the value is its result'),
  version: expression
    .optional()
    .describe("with ok, in read, write and cas: the key's version, such as its ETag, which conditions use as version"),
  failed: expression.optional().describe('the operation did not happen and never will; the value is the reason'),
  unknown: expression
    .optional()
    .describe('the operation may have happened, or may still happen; the value is the reason'),
  next: z
    .record(z.string(), expression)
    .optional()
    .describe('continues with the next request, which can use these names'),
  again: z
    .literal(true)
    .optional()
    .describe(
      'the request lost a race with another client and had no effect: restart from the first request. The earlier requests must be harmless',
    ),
}).refine(
  (given) => outcomes.filter((outcome) => given[outcome] !== undefined).length === 1,
  `a rule needs exactly one of ${outcomes.join(', ')}`,
);

const rules = z
  .array(rule)
  .describe('the first matching rule decides what a response means; if none matches, the outcome is unknown');

const step = fields({
  request: request.describe('the request to send, which can use the arguments of the operation'),
  answers: rules.default([]),
  harmless: z
    .boolean()
    .default(false)
    .describe('this request has no visible effect: an operation that stops here did not happen'),
});

const operation = z.union([step, z.array(step).min(1)]).describe('one request, or several in order');

export const messageOutcomes = ['events', 'progress', 'created', 'cancelled', 'ignore'] as const;

const subscriptionOutcomes = {
  created: z.literal(true).optional().describe('the subscription is established, and will deliver every later change'),
  cancelled: expression.optional().describe('the server ended the subscription on purpose; the value is the reason'),
};

const hasOneOutcome = (given: Readonly<Record<string, unknown>>): boolean =>
  messageOutcomes.filter((outcome) => given[outcome] !== undefined).length === 1;

const messageRule = fields({
  when: expression
    .optional()
    .describe('condition on body, and for sse on event and id; without it, the rule matches every message'),
  events: expression
    .optional()
    .describe('one {"position": N, "key": K, "value": V} or a list of them; V is null for a delete'),
  progress: expression.optional().describe('all events up to this position have been delivered'),
  ...subscriptionOutcomes,
  ignore: z.literal(true).optional().describe('the message has no meaning for the feed, such as a heartbeat'),
}).refine(hasOneOutcome, `a rule needs exactly one of ${messageOutcomes.join(', ')}`);

const watch = fields({
  request: request.describe('opens the stream; a header without a value is omitted'),
  format: z.enum(streamFormats).describe('one JSON value per line, server-sent events, or WebSocket messages'),
  send: z
    .array(z.json())
    .optional()
    .describe('JSON values to send as WebSocket messages, or as the lines of the body; one without a value is omitted'),
  answers: z
    .array(
      fields({ when: expression.describe('condition on status, headers and body'), ...subscriptionOutcomes }).refine(
        hasOneOutcome,
        'a rule needs exactly one of created, cancelled',
      ),
    )
    .default([])
    .describe('rules for the response that opens or refuses the stream'),
  messages: z
    .array(messageRule)
    .min(1)
    .describe('the first matching rule decides what a message means; if none matches, the subscription ends'),
});

const operationNames = Object.keys(operationForms) as OperationName[];

const hooks: Readonly<Record<HookName, string>> = {
  kill: 'kills {{node}}, whose address is {{host}}',
  start: 'restarts {{node}} with its existing data',
  pause: 'pauses {{node}}, as SIGSTOP does',
  resume: 'resumes {{node}}',
  cut: 'blocks all traffic from node {{from}} to node {{to}}, whose addresses are {{fromHost}} and {{toHost}}',
  heal: 'undoes cut',
  probe: 'exits with 0 if {{from}} can reach {{to}}, and with 1 otherwise; without it, partitions cannot be verified',
};

const together = (given: Readonly<Record<string, unknown>>, names: readonly HookName[]): boolean =>
  new Set(names.map((name) => given[name] === undefined)).size === 1;

const option = fields({
  summary: z.string().describe('one line that describes the option'),
  default: z.string().describe('the value if --option does not set it'),
  values: z
    .array(z.string())
    .min(1)
    .optional()
    .describe('allowed values; default: those of default and worthTrying, and any whole number of at least 1'),
  worthTrying: z
    .array(z.union([z.string(), z.number()]).transform(String))
    .optional()
    .describe('other values that the default campaign and swarms use'),
});

const firstFields = {
  $schema: z.string().optional().describe('path of the JSON Schema, for editors'),
  name: z
    .string()
    .regex(
      /^[a-z][a-z0-9-]*$/,
      'a name must start with a letter and contain only lower-case letters, digits and hyphens',
    )
    .describe('name of the system in reports: lower-case letters, digits and hyphens, starting with a letter'),
  summary: z.string().describe('one line that describes the system'),
  isolation: z
    .string()
    .optional()
    .describe('the isolation level that the system guarantees; default: strict-serializable'),
  ...commonFields,
  options: z
    .record(z.string(), option)
    .default({})
    .describe('parameters of the system, set with --option NAME=VALUE, used as options.NAME'),
  secrets: z
    .array(z.string())
    .default([])
    .describe(
      'environment variables that must not appear in the records of a run, used as secrets.NAME; secrets.run needs no variable and is random for each run',
    ),
  start: startSchema.optional().describe('how to start a node, if all nodes run the same program'),
  ...startStepFields,
  roles: z
    .record(z.string(), fields({ ...roleFields, ...startStepFields }))
    .optional()
    .describe('instead of start, for nodes that run different programs, such as app servers and their database'),
  readyWithin: readyWithin.describe(
    'with roles: how long they may take to start, and to recover from faults, such as 90s; default: 15s',
  ),
  external: fields({
    urls: z
      .array(z.url({ protocol: /^https?$/ }))
      .min(1)
      .describe('URLs of the nodes n1, n2, ...'),
    hooks: fields(
      Object.fromEntries(Object.entries(hooks).map(([name, text]) => [name, template.optional().describe(text)])) as {
        readonly [Name in HookName]: z.ZodOptional<z.ZodString>;
      },
    )
      .default({})
      .refine(
        (given) => together(given, ['kill', 'start', 'pause', 'resume']),
        'kill, start, pause and resume must be given together',
      )
      .refine((given) => together(given, ['cut', 'heal']), 'cut and heal must be given together')
      .describe('shell commands that inject faults; give kill, start, pause and resume together, and cut with heal'),
  })
    .optional()
    .describe(
      'nodes that are already running, and the shell commands that inject faults, run in the directory of this file',
    ),
  tls: tlsSchema,
  sign: fields({
    accessKey: template.describe('the access key id'),
    secretKey: template.describe('the secret access key'),
    region: template.default('us-east-1').describe('the region in the signature'),
    service: template.default('s3').describe('the service in the signature'),
  })
    .optional()
    .describe('signs requests with AWS Signature Version 4, as S3 requires'),
  reusesVersions: z
    .boolean()
    .optional()
    .describe('a recreated key may get a version that it had before, so clients recreate no key; default: false'),
  ...setupFields,
};

const lastFields = {
  status: fields({
    ...statusFields,
    onlyLeaderServes: z
      .boolean()
      .default(false)
      .describe('only the leader serves requests, so clients search for it; needs leads'),
  })
    .refine(...digestNeedsApplied)
    .refine((given) => !given.onlyLeaderServes || given.leads !== undefined, 'onlyLeaderServes needs leads')
    .optional()
    .describe('how to find out whether a node is ready, and which node is the leader'),
  ...actionFields,
  clock: fields({
    request: request.describe('the request that reads the clock'),
    milliseconds: expression.describe('the time in the response, in milliseconds since 1970'),
  })
    .optional()
    .describe('the request that reads the clock of a node; clock faults need it only in containers without the tracer'),
  probe: fields({
    send: z.string().describe('text to send to the peer port'),
    expect: z.string().describe('text that the response must contain'),
  })
    .optional()
    .describe('how to test a link between nodes, to verify partitions; default: any response to an HTTP request'),
  serves: z
    .array(z.enum(operationNames.filter(canBeServed)))
    .default([])
    .describe('operations that the system serves itself, as described in contract/openapi.json'),
  clients: fields({
    command: z
      .array(template)
      .min(1)
      .describe('program and arguments, run in the directory of this file; the host and port of a node are appended'),
    operations: z.array(z.enum(operationNames)).min(1).describe('operations that the program supports'),
  })
    .optional()
    .describe('a client program, for systems without HTTP; see docs/guide/clients-in-any-language.md'),
  operations: fields({
    ...Object.fromEntries(
      Object.entries(operationForms).map(([name, { summary }]) => [name, operation.optional().describe(summary)]),
    ),
    'feed-watch': watch.optional().describe(operationForms['feed-watch'].summary),
  })
    .default({})
    .describe(
      'the requests that perform each operation; docs/reference/workloads.md lists their arguments and results',
    ),
  ownOperations: z
    .record(
      z
        .string()
        .regex(
          /^[a-z][a-z0-9-]*$/,
          'a name must start with a letter and contain only lower-case letters, digits and hyphens',
        ),
      operation,
    )
    .default({})
    .describe(
      'operations not listed under operations, by name; requests can use key and value, and the result of ok is recorded',
    ),
  answers: rules.default([]).describe('rules for responses that match no rule of the operation'),
};

export const systemFileSchema = (added: readonly SystemFields[]) =>
  fields({ ...firstFields, ...shapeOf(added, 'inFile'), ...lastFields });

/** `secrets.run` is generated for each run, unless the file lists an environment variable of that name. */
export const usesRunSecret = (declared: SystemFile): boolean =>
  !declared.secrets.includes('run') && /\bsecrets\.run\b/.test(JSON.stringify(declared));

export type SystemFile = z.output<ReturnType<typeof systemFileSchema>>;
export type WatchFields = z.output<typeof watch>;
export type Rule = z.output<typeof rule>;
export type Step = z.output<typeof step>;

/** The JSON Schema that editors use to complete and validate system files. */
export const jsonSchema = (added: readonly SystemFields[]): Json =>
  z.toJSONSchema(systemFileSchema(added), { io: 'input', reused: 'ref' }) as unknown as Json;
