/** The schemas of `requests`, `invariants` and `races`. */

import { z } from 'zod';
import { duration, expression, template } from '../../../../system-under-test/define/common-fields.ts';
import type { InvariantTools, RequestTools } from '../../../../system-under-test/define/setup/definition.ts';
import {
  client,
  encodedSetupRequest,
  encoding,
  given,
  hasOneBody,
  httpFields,
  name,
  oneBody,
  type ValidSetup,
  variables,
} from '../../../../system-under-test/define/setup/fields.ts';
import { fields } from '../../../../system-under-test/define/source.ts';

const reason = z.union([z.string(), z.literal(true)]).optional();

const rule = fields({
  when: expression.default(true).describe('condition on status, headers and body'),
  ok: z.literal(true).optional().describe('the request succeeded'),
  failed: reason.describe('the request was refused and had no effect; true, or the reason as plain text'),
  unknown: reason.describe('the request may have had an effect; true, or the reason as plain text'),
}).refine((rule) => given(rule, ['ok', 'failed', 'unknown']) === 1, 'a rule needs exactly one of ok, failed, unknown');

const settings = {
  weight: z.number().positive().default(1).describe('how often this request is chosen, relative to the others'),
  retries: z.int().min(0).max(100).default(0).describe('how often it is repeated after an unknown outcome'),
  answers: z
    .array(rule)
    .default([])
    .describe('the first matching rule decides the outcome; by default, 2xx is ok, 4xx failed, and the rest unknown'),
};

const templatedRequest = fields({ ...httpFields, variables, ...settings }).refine(hasOneBody, oneBody);

const within = duration
  .optional()
  .describe('the invariant need only become true within this time after the faults have ended, such as 10s');

const sources = ['sql', 'redis', 'request'];
const conditions = ['holds', 'none', 'unique'];

const declaredInvariant = fields({
  sql: z
    .string()
    .regex(/^(?![\s\S]*\{\{\s*[a-zA-Z$])/, 'SQL is not a template: use a placeholder such as $1, and list parameters')
    .optional()
    .describe('a query; without a condition, it must return no rows'),
  parameters: z.array(z.json()).optional().describe('the values of the placeholders in sql'),
  redis: z
    .array(z.union([template, z.number()]))
    .min(1)
    .optional()
    .describe('a Redis command, such as [SMEMBERS, dead]; without a condition, its reply must be empty'),
  database: z.string().optional().describe('the role to query, if there are several'),
  request: fields(httpFields).refine(hasOneBody, oneBody).optional().describe('an HTTP request; needs a condition'),
  holds: z.string().optional().describe('a condition on rows, body, calls.ROLE or responses.NAME that must be true'),
  none: z.string().optional().describe('an expression that must find nothing'),
  unique: z.string().optional().describe('an expression that must find no value twice'),
  within,
})
  .refine((it) => given(it, sources) <= 1, `expected at most one of ${sources.join(', ')}`)
  .refine((it) => given(it, conditions) <= 1, `expected at most one of ${conditions.join(', ')}`)
  .refine(
    (it) => given(it, ['sql', 'redis', ...conditions]) > 0,
    `expected sql or redis, or a condition: ${conditions.join(', ')}`,
  )
  .refine((it) => it.parameters === undefined || it.sql !== undefined, 'parameters needs sql');

const isFunction = (value: unknown): boolean => typeof value === 'function';
const send = z.custom<(tools: RequestTools) => unknown>(isFunction, 'expected a function');
const check = z.custom<(tools: InvariantTools) => unknown>(isFunction, 'expected a function');

const functionRequest = fields({ send, client, ...settings });
const functionInvariant = fields({ check, within });

/** Accepts a function, alone or in `field`. Unlike a union, it reports the errors of the form that was meant. */
const orFunction = <Plain extends z.ZodType, Code extends z.ZodType>(plain: Plain, code: Code, field: string) =>
  z.unknown().transform((value, context): z.output<Plain> | z.output<Code> => {
    const whole = isFunction(value) ? { [field]: value } : value;
    const parsed = (Object.hasOwn(Object(whole), field) ? code : plain).safeParse(whole);
    if (!parsed.success) context.issues.push(...(parsed.error.issues as z.core.$ZodRawIssue[]));
    return parsed.data as z.output<Plain>;
  });

const raceSettings = {
  name: name.optional().describe('its name in reports; default: its client, or its number'),
  after: name.optional().describe('an earlier request of the race, whose response it awaits and may use'),
  instance: z.int().min(1).optional().describe('the node that receives it, from 1; default: the nodes in turn'),
  retries: settings.retries.describe('how often it is repeated if a fault leaves its outcome unknown'),
  answers: settings.answers,
};

const racingRequest = fields({ ...httpFields, encoding, variables, ...raceSettings }).refine(hasOneBody, oneBody);
const racingFunction = fields({ send, client, ...raceSettings });
const raceSize = 'expected two or three requests, or one to test with its jobs or with faults';

const row = z.record(z.string(), z.union([template, z.number(), z.boolean(), z.null()]));

const raceOf = <Request extends z.ZodType>(request: Request) =>
  fields({
    rows: z
      .record(z.string(), z.record(z.string(), z.array(row)))
      .optional()
      .describe("by role and table: the rows that the table has at the start, in place of the system's setup"),
    setup: z
      .array(encodedSetupRequest)
      .default([])
      .describe("requests that are sent in order, after the system's setup"),
    concurrent: z.array(request).min(1, raceSize).max(3, raceSize).describe('the requests that race'),
    reads: z
      .array(request)
      .default([])
      .describe('requests that read the data after each execution, to check caches and encrypted values'),
    ignore: z
      .array(z.string().min(1))
      .default([])
      .describe('data that is not compared: TABLE, TABLE.COLUMN, response.FIELD or a Redis key; * matches any text'),
    accept: z.array(z.string().min(1)).default([]).describe('the titles of known findings, which then do not fail'),
    within: duration
      .optional()
      .describe('how long recovery may take after a fault (default: 2s), and the wait for a job (at least 10s)'),
    restart: z.boolean().default(false).describe('restart the application before every execution'),
    blockOutside: z.boolean().default(false).describe('refuse the connections that leave the system'),
    environment: z
      .record(z.string(), template)
      .optional()
      .describe('variables that the application gets for this race, except in place of its addresses and logins'),
    lenient: z
      .boolean()
      .default(false)
      .describe('accept a newer view of the data in a response, and a repeated outside call, with a note'),
    disable: z
      .array(z.string())
      .default([])
      .describe('the rules that must not excuse a difference, such as log or removal'),
  });

export const raceWithFunctions = raceOf(orFunction(racingRequest, racingFunction, 'send'));

export const applicationFields = {
  requests: z
    .record(name, templatedRequest)
    .optional()
    .describe('the requests that clients send to an application, by name'),
  invariants: z.record(z.string().min(1), declaredInvariant).optional().describe('what must always be true, by name'),
  races: z.record(name, raceOf(racingRequest)).optional().describe('concurrent requests for faultline race, by name'),
};

export const applicationFieldsWithFunctions = {
  requests: z.record(name, orFunction(templatedRequest, functionRequest, 'send')).optional(),
  invariants: z.record(z.string().min(1), orFunction(declaredInvariant, functionInvariant, 'check')).optional(),
  races: z.record(name, raceWithFunctions).optional(),
};

export type ValidApplication = z.output<z.ZodObject<typeof applicationFieldsWithFunctions>> & ValidSetup;
export type ValidRace = z.output<typeof raceWithFunctions>;
export type ValidRequest = z.output<typeof templatedRequest | typeof functionRequest>;
export type ValidInvariant = z.output<typeof declaredInvariant | typeof functionInvariant>;
export type DeclaredInvariant = z.output<typeof declaredInvariant>;
