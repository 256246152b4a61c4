/**
 * Every rule by which an outcome may differ from a serial one. What varies between serial executions is noise, and what
 * remains is judged by who can observe it. `tolerances.test.ts` has a case that needs each rule, and one that it must
 * not excuse.
 */

interface Rule {
  /** What may differ. */
  readonly allows: string;
  readonly needsLenient?: true;
  /** Makes the rule a guess. A name only selects the candidates; each also needs evidence. */
  readonly names?: Pick<RegExp, 'test'>;
}

/** Also finds the words of `AuditLog` and `deleteItem`. */
const inWords = (pattern: RegExp): Pick<RegExp, 'test'> => ({
  test: (name) => pattern.test(name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_')),
});

export const rules = {
  // Noise.
  generated: { allows: 'a value from a sequence, or a random one, that can be renamed consistently' },
  id: {
    allows: 'a generated id',
    names:
      /(^|[._-])(ids?|code|otp|pin|token|nonce|number|no|seq|ref|reference|random|salt|slug)$|[a-z](I[dD]s?|Code|Number|Token)$/,
  },
  'id-counter': {
    allows: 'a generator of ids',
    names: /(^|[:_.-])(ids?|seq|sequence|next_?id)$|(^|[:_.-])next[:_.-]/i,
  },
  coincidence: { allows: 'generated values that are equal by chance' },
  clock: { allows: 'a time or an expiry that is equally far from its execution' },
  drift: { allows: 'the last decimal places of a number that follows the clock' },
  duration: {
    allows: 'a measured duration',
    names: /(took|elapsed|duration|latency|time|ttl|expires_?in|[._]ms)(_?ms|_?seconds)?$/i,
  },
  varying: { allows: 'an expiry, a later read or a lenient response that differs between serial executions' },

  // A client or an outside API observes it, and gains nothing.
  'list-order': { allows: 'the order of a list in a response or in Redis' },
  error: { allows: 'a refusal without an effect, or a server error of a request that happened entirely or not at all' },
  fault: { allows: 'the response, the expiring keys and the exit of a process after a fault' },
  'repeated-call': { allows: 'an outside call that a job repeats after a fault' },
  response: { allows: 'a response, unless it has a second winner or repeats a value', needsLenient: true },
  removal: {
    allows: 'a removal, which may succeed twice',
    needsLenient: true,
    names: inWords(
      /(?<![a-z])(del(ete)?|remove|destroy|drop|trash|discard|purge|clear|cancel|revoke|leave|accounts?[/_-]close|close[_-]account|(log|sign)[-_]?out|un(publish|follow|like|star|sub(scribe)?|assign|link|block|watch|favou?rite))(?![a-z])/i,
    ),
  },
  'request-token': {
    allows: 'a token that every response has',
    names: /[cx]srf|authenticity_token|(request|trace|correlation)_?id$/i,
  },
  'flash-cookie': { allows: 'a cookie with a message', names: /flash|message|notice/i },

  // It is stored, and no known read observes it.
  cache: { allows: 'a missing key that would expire, or what a racing read writes' },
  'merged-jobs': { allows: 'fewer copies of a job' },
  'time-of-change': {
    allows: 'the time of a change',
    needsLenient: true,
    names: /^_?(date_?|last_?)?(updated|modified)_?(at|on|date|time|unix)?$/i,
  },
  log: {
    allows: 'a log, which may get more entries',
    needsLenient: true,
    // The last noun says what a table holds: `booking_history`, but not `activity_bookings`.
    names: inWords(
      /^([\w.]*[_.])?(logs?|audits?|histor(y|ies)|activit(y|ies))(_(entr(y|ies)|events?|records?|trails?))?$|(?<!b|cata)logentr(y|ies)$/i,
    ),
  },
  session: { allows: 'a table of sessions', needsLenient: true, names: /^(\w+\.)?((django|user)_)?sessions?$/i },
  token: {
    allows: 'a token, which may be replaced unseen',
    names:
      /(token|hash|digest|salt|nonce|etag|stamp|password|secret|key|code|otp|session_data|sessions\.payload|[._]id)$/i,
  },
} as const satisfies Record<string, Rule>;

export type RuleName = keyof typeof rules;
export type GuessName = { [Name in RuleName]: (typeof rules)[Name] extends { names: object } ? Name : never }[RuleName];

/** The rules that apply to one race. */
export class Tolerances {
  readonly isLenient: boolean;
  /** The names that each guess has matched so far. */
  readonly matched = new Map<GuessName, Set<string>>();
  readonly #disabled: readonly string[];

  constructor(isLenient = false, disabled: readonly string[] = []) {
    this.isLenient = isLenient;
    this.#disabled = disabled;
  }

  has(rule: RuleName): boolean {
    return !this.#disabled.includes(rule) && (this.isLenient || !('needsLenient' in rules[rule]));
  }

  matches(guess: GuessName, name: string): boolean {
    if (!this.has(guess) || !rules[guess].names.test(name)) return false;
    this.matched.set(guess, (this.matched.get(guess) ?? new Set<string>()).add(name));
    return true;
  }

  without(disabled: readonly RuleName[]): Tolerances {
    return new Tolerances(this.isLenient, [...this.#disabled, ...disabled]);
  }
}
