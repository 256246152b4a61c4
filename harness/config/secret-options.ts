/** An option may hold a credential. No stored run and no printed command has its value, so a replay asks for it. */

import type { System } from '../../system-under-test/contract/system.ts';
import { minDistinctLength, type Secret } from '../../system-under-test/define/secret-values.ts';
import { isCredential, secretPathOf } from '../../system-under-test/define/setup/secret-names.ts';
import { environmentSecrets, hideOnTerminal } from './known-secrets.ts';
import { secretsOfDefined } from './secret-sources.ts';

type Options = Readonly<Record<string, string>>;

/** A request, or a part of one. */
interface WithOptions {
  readonly options: Options;
  readonly seed?: number;
}

export const hiddenValue = '***';

const passwordName = /pass|pwd|secret/i;
const passwordInUrl = /:\/\/[^\s:/@]*:[^\s/@]+@/;

/** Under another secret name than a password's, a short value is rather a mode, as in `auth=basic`. */
const hasSecretForm = (name: string, value: string): boolean =>
  passwordInUrl.test(value) ||
  (isCredential(value, secretPathOf(name)) &&
    !/^(none|off|on|disabled|enabled|required)$/i.test(value) &&
    (passwordName.test(name) || value.length >= minDistinctLength));

const isSecret = (name: string, value: string): boolean =>
  hasSecretForm(name, value) ||
  environmentSecrets().list.some(([secret, scope]) => scope === 'own' && value.includes(secret));

/** The values that a system declares for its options. */
export function declaredValues(options: System['options']): { secret: string[]; ordinary: string[] } {
  const values = { secret: [] as string[], ordinary: [] as string[] };
  for (const [name, option] of Object.entries(options))
    for (const value of valuesOf(option)) values[hasSecretForm(name, value) ? 'secret' : 'ordinary'].push(value);
  return values;
}

/** Of a URL, only the credentials are hidden. */
export const secretsOfOption = (value: string): Secret[] =>
  secretsOfDefined(value.includes('://') ? '' : 'password', value);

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
  hideOnTerminal(secretsIn(options).flatMap(secretsOfOption));
}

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
