/** Describes who sends a request, without showing a credential. */
import { fieldsIn, type Json } from '../../../../system-under-test/contract/json.ts';
import type { AppRequest } from '../../../../system-under-test/define/setup/definition.ts';
import type { RunScope } from '../../../../system-under-test/define/setup/request-template.ts';
import { isSecretName } from '../../../../system-under-test/define/setup/secret-names.ts';

/** Some APIs take a key in place of the name, with an empty or constant password. */
const basicLogin = /^([\w.-]{1,15}|[\w.+-]+@[\w.-]+):(?!x-oauth-basic$|api_token$).{2}/;
const loginField = /^(user_?name|user|login|log|email)$/i;
const minTokenLength = 8;

/** As in `as alice`. */
export function userOf(request: AppRequest, { responses, globals, redaction }: RunScope): string | undefined {
  const show = (name: string): string => redaction.excerpt(name).slice(0, 60);
  const name = basicUserOf(request);
  if (name !== undefined) return `as ${show(name)}`;
  const tokens = Object.entries(request.headers ?? {}).flatMap(([header, value]) =>
    isSecretName(header) && !/[cx]srf|nonce/i.test(header) ? String(value).split(' ').at(-1)! : [],
  );
  const issuer = Object.values(responses.setup).find(({ body }) =>
    tokens.some((token) => token.length >= minTokenLength && JSON.stringify(body ?? null).includes(`"${token}"`)),
  )?.request;
  const owner = issuer && (loginOf(issuer) ?? basicUserOf(issuer));
  if (owner !== undefined) return `with a token issued to ${show(owner)}`;
  if (request.client !== undefined) return `as ${show(request.client)}`;
  const secret = Object.entries(globals.secrets ?? {}).find(([, value]) => tokens.includes(value));
  return secret && `with ${secret[0]}`;
}

function basicUserOf({ headers = {} }: AppRequest): string | undefined {
  const value = Object.entries(headers).find(([name]) => name.toLowerCase() === 'authorization')?.[1];
  const encoded = /^basic (\S+)$/i.exec(value ?? '')?.[1];
  return encoded && basicLogin.exec(Buffer.from(encoded, 'base64').toString())?.[1];
}

function loginOf({ body, form }: AppRequest): string | undefined {
  const name = Object.entries(fieldsIn((body ?? form) as Json)).find(([field]) => loginField.test(field))?.[1];
  return typeof name === 'string' ? name : undefined;
}
