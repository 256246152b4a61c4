/** The secrets in the environment of this process, which every node and command inherits. */
import { SecretValues } from '../../system-under-test/define/secret-values.ts';
import { minSecretLength, secretsInVariable } from './secret-shapes.ts';

/** POSIX, npm and the CI services define these variables, and their values are public. */
const standardVariable = new RegExp(
  `^(?:${[
    'PATH|HOME|(?:OLD)?PWD|TMPDIR|SHELL|USER|LOGNAME|HOSTNAME|TZ|LANG|LANGUAGE|LC_[A-Z]+|(?:COLOR)?TERM|LS_COLORS',
    'npm_(?:command|config_user_agent|lifecycle_event|package_name)',
    'GITHUB_(?:SHA|(?:BASE_|HEAD_)?REF(?:_NAME)?|REPOSITORY|WORKFLOW|JOB)|CI_(?:COMMIT_(?:SHA|REF_NAME)|JOB_NAME)',
    'FAULTLINE_(?:CODE_VERSION|NODE)',
  ].join('|')})$`,
);

export const isStandardVariable = (name: string): boolean => standardVariable.test(name);

/** The values that `markPublic` has exempted. */
const publicValues = new Set<string>();
let known: { readonly environment: string; readonly texts: string[]; readonly values: SecretValues } | undefined;

/** A name can add to what the values show. A password such as `postgres` is also a word of the output, and stays. */
const isDeclaredSecret = (name: string, value: string): boolean =>
  /(?:password|passwd|passphrase|(?:^|_)pass|secret|token|api_?key)$/i.test(name) &&
  /^(?![a-z]+$|\d{1,9}$|[/~.])\S{6,}$/.test(value);

export const secretsInEnvironment = (environment: Readonly<Record<string, string | undefined>>): string[] =>
  Object.entries(environment).flatMap(([name, value = '']) =>
    standardVariable.test(name) ? [] : [...secretsInVariable(value), ...(isDeclaredSecret(name, value) ? [value] : [])],
  );

/** Options, URLs and shell commands may have a secret. The other arguments are names, numbers and paths. */
const publicArguments = (): string[] => process.argv.filter((word) => !/[=\s]|:\/\//.test(word));

function inherited(): NonNullable<typeof known> {
  const environment = JSON.stringify(process.env);
  if (known?.environment === environment) return known;
  const shown = [process.cwd(), ...publicArguments()].join('\n');
  const texts = secretsInEnvironment(process.env).filter((text) => !publicValues.has(text) && !shown.includes(text));
  const values = new SecretValues();
  for (const text of texts) values.addWithBase64(text);
  known = { environment, texts, values };
  return known;
}

export const inheritedSecrets = (): SecretValues => inherited().values;

export const hasInheritedSecret = (text: string): boolean =>
  text.length >= minSecretLength && inherited().texts.some((secret) => text.includes(secret));

/** A variable that repeats a name or a path of the run is no secret, and the records need those intact. */
export function markPublic(names: readonly string[]): void {
  const shown = names.join('\n');
  for (const text of inherited().texts.filter((secret) => shown.includes(secret))) {
    publicValues.add(text);
    known = undefined;
  }
}
