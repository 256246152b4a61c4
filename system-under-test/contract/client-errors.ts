/**
 * All client-visible error codes, grouped by whether they are definite: the operation had no effect and never will.
 * When in doubt, classify an error as indefinite, which is always sound.
 */
const clientErrors = {
  definite: {
    notSent: ['refused', 'unresolved', 'connect-timeout', 'unreachable', 'untrusted', 'not-sent', 'no-address'],
    invalid: ['bad-request', 'bad-method', 'bad-hook', 'too-long', 'unknown-path', 'unknown-operation'],
    wrongNode: ['wrong-cluster', 'not-leader', 'not-primary', 'elsewhere', 'no-replica', 'wrong-epoch'],
    unavailable: ['no-leader', 'no-quorum', 'no-ids', 'busy', 'frozen', 'repairing'],
    rejected: ['aborted', 'wrong-type', 'out-of-range', 'insufficient-funds', 'write-revoked'],
    sessionOver: ['session-expired', 'connected-anew'],
    membership: ['last-voter', 'no-voter', 'unknown-group', 'last-group', 'cannot-move'],
  },
  indefinite: {
    noResponse: ['timeout', 'reset', 'bad-response', 'too-large', 'unreadable', 'client-gone'],
    outcomeUnknown: ['lost-leadership', 'session-stale', 'incomplete'],
    /** Definite only if the node knows that it gave up before any step that could take effect; see `gaveUp`. */
    gaveUp: ['timeout', 'no-answer', 'too-few-copies', 'not-caught-up'],
  },
} as const;

type Groups = typeof clientErrors.definite & typeof clientErrors.indefinite;
export type ErrorCode<Group extends keyof Groups = keyof Groups> = Groups[Group][number];

const definiteCodes = new Set<ErrorCode>(Object.values(clientErrors.definite).flat());
export const isDefinite = (code: ErrorCode): boolean => definiteCodes.has(code);

/** Whether the error of an operation in a history says that its request never left the client. */
export const isNotSent = (error: string): boolean =>
  clientErrors.definite.notSent.some((code) => error === code || error.startsWith(`${code}:`));

/** The error of an operation whose HTTP response is no success. `httpStatusIn` reads it back from a history. */
export const httpError = (status: number, detail: string): string => `HTTP ${status}: ${detail}`;

export function httpStatusIn(error: unknown): number | undefined {
  const match = typeof error === 'string' ? /(?:^|: )HTTP (\d{3})\b/.exec(error) : null;
  return match === null ? undefined : Number(match[1]);
}

/** The `error` field of a node's response. */
export const errorOf = (code: ErrorCode, text: string) => ({ code, definite: isDefinite(code), text });

export const failure = (code: ErrorCode, text: string) => ({ ok: false, ...errorOf(code, text) }) as const;

export const gaveUp = (code: ErrorCode<'gaveUp'>, text: string, { mayHaveHappened }: { mayHaveHappened: boolean }) =>
  ({ ...failure(code, text), definite: !mayHaveHappened }) as const;

export const notAnOperation = (text: string) => failure('unknown-operation', text);

export const unknownOperation = (name: string, known: readonly string[] | string) =>
  notAnOperation(`unknown operation "${name}"; expected one of ${[known].flat().join(', ')}`);

/** HTTP status by error code. Any other code means that the node is temporarily unavailable. */
export const statusOfError: Readonly<Record<string, number>> = {
  'bad-request': 400,
  'unknown-operation': 404,
  'session-expired': 409,
  'session-stale': 409,
  'wrong-type': 422,
  'out-of-range': 422,
  timeout: 504,
};

/** The server accepted or refused the request. */
export const isAnswered = ({ type, error }: { readonly type: string; readonly error?: unknown }): boolean =>
  type === 'ok' || (type === 'fail' && httpStatusIn(error) !== undefined);
