/** Decides which units may go through a queue. A job selects among code that the worker has, and supplies none. */

import { z } from 'zod';
import { builtInSystems } from '../../config/built-in-systems.ts';
import { builtInCode } from '../../config/code/code-version.ts';
import { configInUse } from '../../config/in-use.ts';
import { hiddenValue, withoutSecrets } from '../../config/secret-options.ts';
import { simulatedSecret, systemNamed } from '../../config/systems.ts';
import { environments } from '../../environments/catalogue.ts';
import type { UnitRequest, WorkUnit } from '../../run/jobs/job.ts';
import { requireNoPaths } from '../../run/jobs/untrusted.ts';
import { plan, type RunRequest } from '../../run/plan.ts';
import { defined } from '../../support/defined.ts';
import { UsageError, unknownName } from '../../support/errors.ts';
import { oneLine } from '../../support/terminal.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { workloadsIn } from '../../workloads/sharing.ts';
import { codeOf, configCodes, outdated, usesConfig } from './fleet-code.ts';
import { jobKinds, kindOf } from './job-kinds.ts';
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
  workload: words(400),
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

/** See `QueuedUnit`. */
const programs = z.string().max(200).optional();

/** See `SealedUnit`. */
const declaredSecrets = z.record(name, z.int().nonnegative()).optional();

const runFields = {
  request,
  campaign: z
    .string()
    .max(100)
    .regex(/^\w[\w.-]*$/, 'expected the id of a campaign')
    .optional(),
  place: z.int().nonnegative(),
  loadWithinMs: z.int().nonnegative().optional(),
  reportsEachCompanion: z.literal(true).optional(),
  isTrial: z.literal(true).optional(),
  triesSpeed: z.literal(true).optional(),
  stopOnViolation: z.literal(true).optional(),
};

const unitOfKind = (kind: string, fields: z.ZodRawShape) =>
  z.strictObject({ kind: z.literal(kind), ...fields, programs, declaredSecrets });

const workUnit = z.discriminatedUnion('kind', [
  unitOfKind('run', runFields),
  ...jobKinds.flatMap((kind) => (kind.remote ? unitOfKind(kind.name, kind.remote.unitFields(request, name)) : [])),
]);

const job = z.strictObject({ code: z.string().max(300), unit: z.unknown() });

const maxRefusalLength = 500;

/** The code that a worker needs for the unit. @throws UsageError, with the remedy, if the unit cannot go to a queue */
export function requiredCode(unit: WorkUnit): string {
  try {
    requireNoPaths(unit.request);
    parsed(workUnit, unit);
    requireKnown(unit, withoutSecrets(unit.request.options));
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
    requireKnown(unit, sealed.request.options);
    requireCode(code, usesConfig(unit.request) ? configCodes() : [builtInCode()]);
    clusterFor(unit);
    return { unit };
  } catch (error) {
    return { refusal: oneLine((error as Error).message.slice(0, maxRefusalLength)) };
  }
}

/** @throws UsageError if the request is invalid */
export const clusterFor = (unit: WorkUnit) =>
  kindOf(unit).remote?.clusterOf?.(unit.request) ?? plan(unit.request as RunRequest);

function parsed<Value>(schema: z.ZodType<Value>, given: unknown): Value {
  const { data, error } = schema.safeParse(given);
  if (error === undefined) return data;
  const { path, message } = defined(error.issues[0], 'a failed parse has an issue');
  throw new UsageError(`invalid job: ${path.length === 0 ? '' : `${path.join('.')}: `}${message}`);
}

function requireCode(code: string, own: readonly string[]): void {
  if (!own.includes(code)) throw new UsageError(`the job needs ${code}, but this worker has ${own.at(-1)}`);
}

function requireKnownSystem({ system }: UnitRequest): void {
  const systems = [...builtInSystems, ...(configInUse().systemNames ?? [])];
  if (!systems.includes(system)) throw unknownName('system', system, systems);
}

/** A value that is hidden in `hidden` comes from the worker itself, so it may be anything. */
function requireKnown(unit: WorkUnit, hidden: RunRequest['options']): void {
  const { request } = unit;
  const { environment, options } = request;
  requireKnownSystem(request);
  if (!queued.includes(environment))
    throw new UsageError(
      `expected the environment ${queued.slice(0, -1).join(', ')} or ${queued.at(-1)}, found '${environment}'; test your own cluster without --queue`,
    );
  for (const [option, value] of Object.entries(options)) {
    if (option in Object.prototype) throw new UsageError(`unknown option '${option}'`);
    if (hidden[option] !== hiddenValue && !plainValue.test(value) && !isListed(unit, option, value))
      throw new UsageError(
        `option '${option}': expected a word or a number, found '${value}'; list the value in the option's 'values'`,
      );
  }
  kindOf(unit).remote?.clusterOf?.(request);
}

/** A value that the worker's own code lists may be anything, even a path. */
function isListed(unit: WorkUnit, option: string, value: string): boolean {
  const { request } = unit;
  const system = systemNamed(request.system, simulatedSecret);
  const workload = kindOf(unit).remote?.clusterOf ? undefined : workloadNamed(workloadsIn(request.workload)[0]);
  const { values = [] } = system.options[option] ?? workload?.options?.[option] ?? {};
  return values.includes(value) || value.split('..').every((side) => values.includes(side));
}
