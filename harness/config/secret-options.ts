/** An option may hold a credential. No stored run and no printed command has its value, so a replay asks for it. */

import type { System } from '../../system-under-test/contract/system.ts';
import { masked, SecretValues } from '../../system-under-test/define/secret-values.ts';
import { isCredential, secretPathOf } from '../../system-under-test/define/setup/secret-names.ts';
import { hasInheritedSecret, inheritedSecrets } from './inherited-secrets.ts';
import { secretsInVariable } from './secret-shapes.ts';

type Options = Readonly<Record<string, string>>;

/** A request, or a part of one. */
interface WithOptions {
  readonly options: Options;
  readonly seed?: number;
}

export const hiddenValue = '***';

/** Under another secret name, a shorter value is rather a mode, as in `auth=basic`. */
const minTokenLength = 12;
const passwordName = /pass|pwd|secret/i;
const passwordInUrl = /:\/\/[^\s:/@]*:[^\s/@]+@/;

const hasSecretForm = (name: string, value: string): boolean =>
  passwordInUrl.test(value) ||
  (isCredential(value, secretPathOf(name)) &&
    !/^(none|off|on|disabled|enabled|required)$/i.test(value) &&
    (passwordName.test(name) || value.length >= minTokenLength));

const isSecret = (name: string, value: string): boolean => hasSecretForm(name, value) || hasInheritedSecret(value);

/** The values that a system declares for its options. */
export function declaredValues(options: System['options']): { secret: string[]; ordinary: string[] } {
  const values = { secret: [] as string[], ordinary: [] as string[] };
  for (const [name, option] of Object.entries(options))
    for (const value of valuesOf(option)) values[hasSecretForm(name, value) ? 'secret' : 'ordinary'].push(value);
  return values;
}

/** A list of systems, or an error about an option, would print these values. */
export function hideDeclaredValues(system: System): System {
  for (const secret of declaredValues(system.options).secret.flatMap(secretsInVariable)) knownSecrets.add(secret);
  return system;
}

export const valuesOf = (option: System['options'][string] | undefined): string[] =>
  [option?.default, ...(option?.values ?? []), ...(option?.worthTrying ?? [])].filter((value) => value !== undefined);

export const withoutSecrets = (options: Options): Options =>
  Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, isSecret(name, value) ? hiddenValue : value]),
  );

export const secretsIn = (options: Options): string[] =>
  Object.entries(options).flatMap(([name, value]) => (isSecret(name, value) ? [value] : []));

/** For a message about a value. */
export const quotedOption = (name: string, value: string): string => `'${isSecret(name, value) ? hiddenValue : value}'`;

export const withoutSecretOptions = <Request extends WithOptions>(request: Request): Request => ({
  ...request,
  options: withoutSecrets(request.options),
});

/** By name, and by seed and name, because the runs of a campaign may have different values. */
const remembered = new Map<string, string>();

/** Lets this process replay the stored runs that it has planned. */
export function rememberSecrets({ options, seed }: WithOptions): void {
  for (const [name, value] of Object.entries(options))
    if (value !== hiddenValue && isSecret(name, value)) remembered.set(name, value).set(`${seed} ${name}`, value);
  for (const value of secretsIn(options).flatMap(secretsInVariable)) knownSecrets.add(value);
}

const ofRuns = new SecretValues();
/** A process may execute any number of runs, each with new passwords. */
const maxSpellings = 5000;

/** The secrets that this process knows outside a run: those of its environment, and of the runs that it has planned. */
export const knownSecrets = {
  add(secret: string): void {
    if (ofRuns.size < maxSpellings) ofRuns.addWithBase64(secret);
  },
  redact: (text: string): string => masked(text, [...inheritedSecrets().spansIn(text), ...ofRuns.spansIn(text)]),
};

/** Fills in the hidden values that are `given`, or else remembered. */
export function withKnownSecrets<Request extends WithOptions>(request: Request, given: Options = {}): Request {
  const known = (name: string): string =>
    given[name] ?? remembered.get(`${request.seed} ${name}`) ?? remembered.get(name) ?? hiddenValue;
  const options = Object.entries(request.options).map(([name, value]) => [
    name,
    value === hiddenValue ? known(name) : value,
  ]);
  return { ...request, options: Object.fromEntries(options) };
}
