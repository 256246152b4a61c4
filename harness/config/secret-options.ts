/** An option may hold a credential. No stored run and no printed command has its value, so a replay asks for it. */
import { isCredential, secretPathOf } from '../../system-under-test/define/application/secret-names.ts';
import type { RunRequest } from './request.ts';

type Options = RunRequest['options'];

export const hiddenValue = '***';

/** Under another secret name, a shorter value is rather a mode, as in `auth=basic`. */
const minTokenLength = 12;
const passwordName = /pass|pwd|secret/i;
const passwordInUrl = /:\/\/[^\s:/@]*:[^\s/@]+@/;

const isSecret = (name: string, value: string): boolean =>
  passwordInUrl.test(value) ||
  (isCredential(value, secretPathOf(name)) &&
    !/^(none|off|on|disabled|enabled|required)$/i.test(value) &&
    (passwordName.test(name) || value.length >= minTokenLength));

export const withoutSecrets = (options: Options): Options =>
  Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, isSecret(name, value) ? hiddenValue : value]),
  );

export const secretsIn = (options: Options): string[] =>
  Object.entries(options).flatMap(([name, value]) => (isSecret(name, value) ? [value] : []));

/** For a message about a value. */
export const quotedOption = (name: string, value: string): string => `'${isSecret(name, value) ? hiddenValue : value}'`;

export const withoutSecretOptions = <Request extends Pick<RunRequest, 'options'>>(request: Request): Request => ({
  ...request,
  options: withoutSecrets(request.options),
});

/** By name, and by seed and name, because the runs of a campaign may have different values. */
const remembered = new Map<string, string>();

/** Lets this process replay the stored runs that it has planned. */
export function rememberSecrets({ options, seed }: RunRequest): void {
  for (const [name, value] of Object.entries(options))
    if (value !== hiddenValue && isSecret(name, value)) remembered.set(name, value).set(`${seed} ${name}`, value);
}

/** Fills in the hidden values that are `given`, or else remembered. */
export function withKnownSecrets(request: RunRequest, given: Options = {}): RunRequest {
  const known = (name: string): string =>
    given[name] ?? remembered.get(`${request.seed} ${name}`) ?? remembered.get(name) ?? hiddenValue;
  const options = Object.entries(request.options).map(([name, value]) => [
    name,
    value === hiddenValue ? known(name) : value,
  ]);
  return { ...request, options: Object.fromEntries(options) };
}
