/** Decides which units may go through a queue. A job selects among code that the worker has, and supplies none. */

import { z } from 'zod';
import { builtInCode } from '../../campaign/work/code-version.ts';
import { builtInSystems } from '../../config/built-in-systems.ts';
import { configInUse } from '../../config/in-use.ts';
import { hiddenValue, withoutSecrets } from '../../config/secret-options.ts';
import { stdioSystemsOf } from '../../config/stdio-systems.ts';
import { simulatedSecret, systemNamed } from '../../config/systems.ts';
import { environments } from '../../environments/catalogue.ts';
import { codeOf, configCodes, outdated, usesConfig } from '../../extensions/fleets/fleet-code.ts';
import { whyOneCopy } from '../../extensions/web-apps/jobs/jobs.ts';
import type { UnitRequest, WorkUnit } from '../../run/jobs/job.ts';
import { clusterOf, plan, type RunRequest } from '../../run/plan.ts';
import { acceptedFinding } from '../../store/race-record.ts';
import { defined } from '../../support/defined.ts';
import { UsageError, unknownName } from '../../support/errors.ts';
import { isModulePath } from '../../support/module-file.ts';
import { oneLine } from '../../support/terminal.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { type SealedUnit, withJobSecrets } from './job-secrets.ts';

/** In the others, a run would act on a cluster that workers share. */
const queued = environments.filter(({ nodes }) => nodes !== 'existing').map(({ name }) => name);

/** Becomes an argument of the run's process, so it cannot start with a dash. */
const words = (max: number) =>
  z
    .string()
    .max(max)
    .regex(
      /^[\p{L}\p{N}_][\p{L}\p{N}_ ,:=.+-]*$/u,
      "expected a letter or digit, followed by letters, digits, spaces and '_,:=.+-'",
    );

const name = words(100);
const plainValue = /^\w[\w.+-]*$/;
const maxItems = 64;

const request = z.strictObject({
  system: name,
  workload: name,
  nemesis: words(2000),
  at: z
    .string()
    .max(4000)
    .regex(/^[a-z][^\p{C}]*$/u, 'expected a crash point')
    .optional(),
  environment: name,
  nodes: z.int().positive(),
  concurrency: name,
  rate: z.number().positive(),
  timeLimit: name,
  seed: z.int().nonnegative(),
  bugs: z.array(name).max(maxItems),
  options: z
    .record(name, z.string().max(1000))
    .refine((options) => Object.keys(options).length <= maxItems, `expected at most ${maxItems} options`),
  isolation: name.optional(),
  hasDrawnFaults: z.literal(true).optional(),
  requestTimeout: name.optional(),
  progressWithin: name.optional(),
  speed: z.int().positive().optional(),
  failover: name.optional(),
  readyWithin: name.optional(),
});

const patterns = z.array(z.string().max(1000)).max(1000);

const raceRequest = request
  .omit({
    at: true,
    concurrency: true,
    rate: true,
    bugs: true,
    isolation: true,
    hasDrawnFaults: true,
    progressWithin: true,
    speed: true,
    failover: true,
    readyWithin: true,
  })
  .extend({
    workload: z.literal('races'),
    preemptions: z.int(),
    reduces: z.boolean(),
    strict: z.boolean(),
    race: name.optional(),
    part: z.strictObject({ index: z.int().positive(), of: z.int().positive(), finished: z.array(name) }).optional(),
    derived: z
      .strictObject({
        source: name,
        origin: z.string().optional(),
        ignore: patterns,
        accept: patterns,
        accepted: z.array(acceptedFinding),
        acceptAll: z.literal(true).optional(),
        disable: patterns,
      })
      .optional(),
  })
  .refine(({ race, derived }) => (race === undefined) !== (derived === undefined), 'expected a race or a recording');

/** See `QueuedUnit`. */
const programs = z.string().max(200).optional();

/** See `SealedUnit`. */
const declaredSecrets = z.record(name, z.int().nonnegative()).optional();

const workUnit = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('seed'),
    request: request.extend({ environment: z.literal('simulated') }),
    repeat: z.enum(['always', 'on-violation']).optional(),
    programs,
    declaredSecrets,
  }),
  z.strictObject({
    kind: z.literal('run'),
    request,
    campaign: z
      .string()
      .max(100)
      .regex(/^\w[\w.-]*$/, 'expected the id of a campaign')
      .optional(),
    place: z.int().nonnegative(),
    isTrial: z.literal(true).optional(),
    triesSpeed: z.literal(true).optional(),
    stopOnViolation: z.literal(true).optional(),
    programs,
    declaredSecrets,
  }),
  z.strictObject({
    kind: z.literal('race'),
    request: raceRequest,
    place: z.int().nonnegative(),
    programs,
    declaredSecrets,
  }),
]);

const job = z.strictObject({ code: z.string().max(300), unit: z.unknown() });

const maxRefusalLength = 500;

/** The code that a worker needs for the unit. @throws UsageError, with the remedy, if the unit cannot go to a queue */
export function requiredCode(unit: WorkUnit): string {
  try {
    requireNoPaths(unit.request);
    parsed(workUnit, unit);
    requireKnown(unit.request, withoutSecrets(unit.request.options));
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`--queue: ${error.message}`, { cause: error }) : error;
  }
  return codeOf(unit.request);
}

const initialCode = (): string[] => [...new Set([builtInCode(), ...configCodes()])];

/**
 * The values of `requiredCode` that this process can serve. A description of the change replaces those that are outdated,
 * so that submitters can print it. @throws UsageError
 */
export const offeredCode = (): readonly string[] => [...new Set(initialCode().map((code) => outdated(code) ?? code))];

/** Validates the untrusted data of a job. No system or workload is loaded before its name is known to be permitted. */
export function admit(data: unknown, secrets: RunRequest['options'] = {}): { unit: WorkUnit } | { refusal: string } {
  try {
    const { code, unit: given } = parsed(job, data);
    // First, because the units of another version may have another form.
    requireCode(code, initialCode());
    parsed(workUnit, given);
    // Not the parsed copy: the order of the fields determines the unit's id.
    const sealed = given as SealedUnit;
    requireNoPaths(sealed.request);
    requireKnownSystem(sealed.request);
    const unit = withJobSecrets(sealed, secrets);
    requireKnown(unit.request, sealed.request.options);
    requireCode(code, usesConfig(unit.request) ? configCodes() : [builtInCode()]);
    // A race is planned when it starts, with the worker's own recording.
    if (unit.kind !== 'race') plan(unit.request);
    return { unit };
  } catch (error) {
    return { refusal: oneLine((error as Error).message.slice(0, maxRefusalLength)) };
  }
}

function parsed<Value>(schema: z.ZodType<Value>, given: unknown): Value {
  const { data, error } = schema.safeParse(given);
  if (error === undefined) return data;
  const { path, message } = defined(error.issues[0], 'a failed parse has an issue');
  throw new UsageError(`invalid job: ${path.length === 0 ? '' : `${path.join('.')}: `}${message}`);
}

function requireCode(code: string, own: readonly string[]): void {
  if (!own.includes(code)) throw new UsageError(`the job needs ${code}, but this worker has ${own.at(-1)}`);
}

/** @throws UsageError if `plan` would treat the system or the workload as a file or a program */
export function requireNoPaths({ system, workload }: Pick<RunRequest, 'system' | 'workload'>): void {
  if (stdioSystemsOf(system) !== undefined)
    throw new UsageError(
      `workers do not run a command that a job names, found '${system}'; for several machines, use faultline campaign --shard or faultline simulate --shard`,
    );
  if (/[/\\.]/.test(system))
    throw new UsageError(
      `expected the name of a system, found the path '${system}'; add it to 'systems' in faultline.config.ts, and use its name`,
    );
  if (isModulePath(workload))
    throw new UsageError(
      `expected the name of a workload, found the path '${workload}'; add it to 'workloads' in faultline.config.ts, and use its name`,
    );
}

function requireKnownSystem({ system }: UnitRequest): void {
  const systems = [...builtInSystems, ...(configInUse().systemNames ?? [])];
  if (!systems.includes(system)) throw unknownName('system', system, systems);
}

/** A value that is hidden in `hidden` comes from the worker itself, so it may be anything. */
function requireKnown(request: UnitRequest, hidden: RunRequest['options']): void {
  const { environment, options } = request;
  requireKnownSystem(request);
  if (!queued.includes(environment))
    throw new UsageError(
      `expected the environment ${queued.slice(0, -1).join(', ')} or ${queued.at(-1)}, found '${environment}'; test your own cluster without --queue`,
    );
  for (const [option, value] of Object.entries(options)) {
    if (option in Object.prototype) throw new UsageError(`unknown option '${option}'`);
    if (hidden[option] !== hiddenValue && !plainValue.test(value) && !isListed(request, option, value))
      throw new UsageError(
        `option '${option}': expected a word or a number, found '${value}'; list the value in the option's 'values'`,
      );
  }
  const conflict = 'preemptions' in request && whyOneCopy({ environment, system: clusterOf(request).system });
  if (conflict) throw new UsageError(conflict);
}

/** A value that the worker's own code lists may be anything, even a path. */
function isListed(request: UnitRequest, option: string, value: string): boolean {
  const system = systemNamed(request.system, simulatedSecret);
  const workload = 'preemptions' in request ? undefined : workloadNamed(request.workload);
  const { values = [] } = system.options[option] ?? workload?.options?.[option] ?? {};
  return values.includes(value) || value.split('..').every((side) => values.includes(side));
}
