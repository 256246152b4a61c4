/** A job never has the value of a secret option. Its worker has that in the system's definition, or from `--option`. */
import { hiddenValue, valuesOf, withoutSecrets } from '../../config/secret-options.ts';
import { simulatedSecret, systemNamed } from '../../config/systems.ts';
import type { WorkUnit } from '../../run/jobs/job.ts';
import { UsageError } from '../../support/errors.ts';
import { attempt } from '../../support/paths.ts';

type Options = Readonly<Record<string, string>>;

/** By option: the position of its value among those that the system declares. */
export type SealedUnit = WorkUnit & { readonly declaredSecrets?: Readonly<Record<string, number>> };

const declaredValuesOf = ({ request }: WorkUnit, name: string): string[] =>
  valuesOf(attempt(() => systemNamed(request.system, simulatedSecret).options[name]));

const withOptions = (unit: WorkUnit, options: Options): WorkUnit => ({
  ...unit,
  request: { ...unit.request, options },
});

export function withoutJobSecrets(unit: WorkUnit): SealedUnit {
  const options = withoutSecrets(unit.request.options);
  const secrets = Object.entries(unit.request.options).filter(([name]) => options[name] === hiddenValue);
  if (secrets.length === 0) return unit;
  const positions = secrets.map(([name, value]) => [name, declaredValuesOf(unit, name).indexOf(value)] as const);
  return { ...withOptions(unit, options), declaredSecrets: Object.fromEntries(positions.filter(([, at]) => at >= 0)) };
}

/** @throws UsageError if the worker lacks a value */
export function withJobSecrets({ declaredSecrets, ...unit }: SealedUnit, given: Options): WorkUnit {
  if (declaredSecrets === undefined) return unit;
  function secretOf(name: string): string {
    const position = declaredSecrets?.[name];
    const value = position === undefined ? given[name] : declaredValuesOf(unit, name)[position];
    if (value !== undefined) return value;
    throw new UsageError(
      `option '${name}' is a secret, so the queue does not carry its value; run 'faultline worker --option ${name}=VALUE'`,
    );
  }
  const options = Object.entries(unit.request.options).map(([name, value]) => [
    name,
    value === hiddenValue ? secretOf(name) : value,
  ]);
  return withOptions(unit, Object.fromEntries(options));
}
