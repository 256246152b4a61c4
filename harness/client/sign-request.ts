import aws4 from 'aws4';
import type { Signing } from '../../system-under-test/contract/http.ts';

export interface UnsignedRequest {
  readonly origin: string;
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | string;
}

/** The path and the headers of the request with its AWS Signature Version 4. */
export function signRequest(
  { origin, headers, ...request }: UnsignedRequest,
  { accessKey, secretKey, region, service }: Signing,
): Pick<UnsignedRequest, 'path' | 'headers'> {
  const signed = aws4.sign(
    { ...request, host: new URL(origin).host, headers: { ...headers }, region, service },
    { accessKeyId: accessKey, secretAccessKey: secretKey },
  );
  const texts = Object.entries(signed.headers ?? {}).map(([name, value]) => [name.toLowerCase(), String(value)]);
  return { path: signed.path ?? request.path, headers: Object.fromEntries(texts) };
}
