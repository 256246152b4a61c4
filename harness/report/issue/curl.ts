import type { StoredExchange } from '../../store/violation-record.ts';
import { shellCommand } from '../../support/format.ts';
import { printable } from '../../support/printable.ts';

const tlsOptions = {
  ca: ['--cacert', 'ca.pem'],
  certificate: ['--cert', 'certificate.pem', '--key', 'key.pem'],
} as const;

/** A POSIX shell command that sends the same method, target, headers and body. */
export function curlCommand({
  method,
  origin,
  path,
  headers,
  body,
  isBinary,
  tls = [],
}: Omit<StoredExchange, 'responseHeaders'>): string {
  // Curl would change such a path: it drops a fragment, resolves dots, and expands brackets and braces.
  const isLiteral = !/[#[\]{}]|\/\.\.?([/?]|$)/.test(path);
  const target = isLiteral ? [origin + path] : [origin, '--request-target', path];
  const verb = method === 'HEAD' ? ['--head'] : method === 'GET' && body === undefined ? [] : ['-X', method];
  const isPiped = body !== undefined && (isBinary === true || body.includes('\r') || printable(body) !== body);
  const lines = [
    ['curl', ...verb, ...target, ...tls.flatMap((part) => tlsOptions[part])],
    ...Object.entries(headers).map(([name, value]) => ['-H', value === '' ? `${name};` : `${name}: ${value}`]),
    // Curl would add the type of a form.
    ...(body !== undefined && !('content-type' in headers) ? [['-H', 'content-type:']] : []),
    ...(body === undefined ? [] : [isPiped ? ['--data-binary', '@-'] : ['--data-raw', body]]),
  ];
  const command = lines.map(shellCommand).join(' \\\n  ');
  return isPiped ? `${shellCommand(['printf', printfFormat(body, isBinary)])} | ${command}` : command;
}

function printfFormat(body: string, isBinary: boolean | undefined): string {
  const bytes = isBinary ? Array.from(body, (character) => character.charCodeAt(0)) : new TextEncoder().encode(body);
  return Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return /[ -~]/.test(character) && !'%\\-'.includes(character)
      ? character
      : `\\${byte.toString(8).padStart(3, '0')}`;
  }).join('');
}
