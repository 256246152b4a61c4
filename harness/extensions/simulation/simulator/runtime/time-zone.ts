/**
 * Gives each process the time zone of its `TZ`, or UTC. V8 has one zone for all threads, so local times in any other zone
 * are computed here from the offsets that `Intl` reports.
 */
import host from 'node:process';
import { type AnyFunction, patchFunction } from './builtins/copies.ts';
import { currentProcess, outsideSimulation } from './current.ts';

const RealDate = Date;
const { DateTimeFormat } = Intl;
const { parse, UTC } = Date;
const { getTime, setTime } = Date.prototype;
const msPerMinute = 60_000;
const msPerDay = 86_400_000;
const maxTimeMs = 8.64e15;

/** By the standard, a date without a time is in UTC. */
const isoDate = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$/;
const namesZone = /(?<![a-z])(z|utc?|gmt|[ecmp][sd]t)(?![a-z])|:[\d.]+\s*([ap]m\s*)?(\d{4}\s+)?[+-]\d/i;

class TimeZone {
  readonly name: string;
  readonly #offsets: Intl.DateTimeFormat;
  readonly #names: Intl.DateTimeFormat;

  /** @throws RangeError if the zone is unknown */
  constructor(timeZone: string) {
    this.#offsets = new DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
    this.#names = new DateTimeFormat('en', { timeZone, timeZoneName: 'long' });
    this.name = this.#offsets.resolvedOptions().timeZone;
  }

  offsetMs(timeMs: number): number {
    if (this.name === 'UTC' || !(Math.abs(timeMs) <= maxTimeMs)) return 0;
    const [, sign, ...fields] = /GMT(\D)(\d+):(\d+)(?::(\d+))?/.exec(this.#offsets.format(timeMs)) ?? [];
    return (sign === '+' ? 1000 : -1000) * fields.reduce((sum, field) => 60 * sum + Number(field ?? 0), 0);
  }

  /** A date whose UTC fields are the local ones. */
  local(timeMs: number): Date {
    return new RealDate(timeMs + this.offsetMs(timeMs));
  }

  /** A local time that is skipped or repeated has the offset from before the transition. */
  fromLocal(localMs: number): number {
    const offsets = [this.offsetMs(localMs - msPerDay), this.offsetMs(localMs + msPerDay)];
    return localMs - (offsets.find((offset) => this.offsetMs(localMs - offset) === offset) ?? offsets[0]!);
  }

  parse(text: string): number {
    const parsed = parse(text);
    if (Number.isNaN(parsed) || isoDate.test(text) || namesZone.test(text.replace(/\(.*\)/, ''))) return parsed;
    return this.fromLocal(parse(/\dT\d/i.test(text) ? `${text}Z` : `${text} UTC`));
  }

  /** The results of `toDateString` and `toTimeString`. */
  format(timeMs: number): readonly [date: string, time: string] {
    const [weekday, day, month, year, time] = this.local(timeMs).toUTCString().split(/,? /);
    const offsetMs = this.offsetMs(timeMs);
    const offset = new RealDate(Math.abs(offsetMs)).toISOString().slice(11, 16).replace(':', '');
    const name = this.#names.formatToParts(timeMs).at(-1)!.value;
    return [`${weekday} ${month} ${day} ${year}`, `${time} GMT${offsetMs < 0 ? '-' : '+'}${offset} (${name})`];
  }
}

const zones = new Map<string, TimeZone | undefined>();

/** The zone of the current process. Undefined if it is the host's, so that V8's own results are right. */
export function currentZone(): TimeZone | undefined {
  const owner = currentProcess();
  if (owner === undefined) return undefined;
  const name = ((owner.mainThread.globals.process as NodeJS.Process | undefined) ?? host).env.TZ || 'UTC';
  if (!zones.has(name))
    try {
      const zone = new TimeZone(name.replace(/^:/, '').replace('/etc/localtime', 'UTC'));
      // Intl ignores the case, and Node's TZ does not.
      if (zone.name !== 'UTC' && zone.name !== name && zone.name.toLowerCase() === name.toLowerCase())
        throw new RangeError(name);
      const hostZone = outsideSimulation(() => new DateTimeFormat().resolvedOptions().timeZone);
      zones.set(name, zone.name === hostZone ? undefined : zone);
    } catch {
      owner.refuse(`has the unknown time zone TZ=${name}`, 'use a name such as Europe/Berlin');
    }
  return zones.get(name);
}

/** The arguments of `new Date`, with a local time replaced by its timestamp. */
export function inCurrentZone(args: readonly unknown[]): readonly unknown[] {
  const zone = args.length > 1 || typeof args[0] === 'string' ? currentZone() : undefined;
  if (zone === undefined) return args;
  return [args.length > 1 ? zone.fromLocal(UTC(...(args as [number]))) : zone.parse(args[0] as string)];
}

/** The arguments `(locales, options)` of a formatter, with the zone of the process as the default. */
export function withCurrentZone([locales, options]: readonly unknown[]): unknown[] {
  const isOpen = options !== null && (options as Intl.DateTimeFormatOptions | undefined)?.timeZone === undefined;
  const zone = isOpen ? currentZone() : undefined;
  return [locales, zone ? Object.create(Object(options), { timeZone: { value: zone.name } }) : options];
}

function patchMethod(name: string, inZone: (zone: TimeZone, timeMs: number, args: unknown[], self: Date) => unknown) {
  patchFunction(RealDate.prototype, name, (_, args, real, self) => {
    const zone = currentZone();
    const timeMs = getTime.call(self);
    const staysInvalid = Number.isNaN(timeMs) && name !== 'setFullYear';
    return zone === undefined || staysInvalid ? real.apply(self, args) : inZone(zone, timeMs, args, self as Date);
  });
}

export function patchTimeZone(): void {
  for (const field of ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds']) {
    const [get, set] = ['get', 'set'].map((verb): AnyFunction => Reflect.get(Date.prototype, `${verb}UTC${field}`));
    patchMethod(`get${field}`, (zone, timeMs) => get!.call(zone.local(timeMs)));
    patchMethod(`set${field}`, (zone, timeMs, args, self) =>
      setTime.call(self, zone.fromLocal(set!.apply(zone.local(timeMs), args) as number)),
    );
  }
  patchMethod('getYear', (zone, timeMs) => zone.local(timeMs).getUTCFullYear() - 1900);
  patchMethod('setYear', (_, __, [year], self) => self.setFullYear(new RealDate(UTC(Number(year))).getUTCFullYear()));
  patchMethod('getTimezoneOffset', (zone, timeMs) => (-zone.offsetMs(timeMs) / msPerMinute) | 0);
  patchMethod('toString', (zone, timeMs) => zone.format(timeMs).join(' '));
  patchMethod('toDateString', (zone, timeMs) => zone.format(timeMs)[0]);
  patchMethod('toTimeString', (zone, timeMs) => zone.format(timeMs)[1]);
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'])
    patchFunction(RealDate.prototype, name, (_, args, real, self) => real.apply(self, withCurrentZone(args)));
  patchFunction(RealDate, 'parse', (_, [text]) => currentZone()?.parse(`${text}`) ?? parse(text as string));
}
