/** HTTP requests and their responses, recorded for bug reports. They are not redacted. */
import type { Reply, SentRequest } from './transport.ts';

export interface Exchange extends SentRequest {
  readonly node: string;
  readonly isShortened?: true;
  readonly status?: number;
  readonly location?: string;
  readonly responseHeaders?: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly response: string;
}

const maxBodyLength = 8000;
const maxResponseLength = 2000;

/** Redaction recognizes the beginning of a secret before an ellipsis. */
const shortened = (text: string, maxLength: number): string =>
  text.length <= maxLength ? text : `${text.slice(0, maxLength)}…`;

export function exchangeOf(node: string, sent: SentRequest, reply: Reply): Exchange {
  const { body = '' } = sent;
  const isLong = body.length > maxBodyLength;
  const request = {
    node,
    ...sent,
    ...(isLong && { body: shortened(body, maxBodyLength), isShortened: true as const }),
  };
  if (reply.kind !== 'response') return { ...request, response: `${reply.error} (${reply.detail})` };
  const location = reply.headers?.location;
  return {
    ...request,
    status: reply.status,
    ...(location !== undefined && { location: String(location) }),
    ...(reply.headers && { responseHeaders: reply.headers }),
    response: shortened(contentOf(reply), maxResponseLength),
  };
}

function contentOf({ body, text, binary, unframed }: Extract<Reply, { kind: 'response' }>): string {
  if (unframed) return '(a body that may have been truncated)';
  return text ?? binary ?? (body === undefined || body === null ? '' : JSON.stringify(body));
}
