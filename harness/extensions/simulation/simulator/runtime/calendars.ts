/** Makes `Intl` and `Temporal`, which do not go through `Date`, use the clock and the time zone of the current process. */
import { type AnyFunction, patchFunction } from './builtins/copies.ts';
import { currentProcess } from './current.ts';
import { currentZone, withCurrentZone } from './time-zone.ts';

interface TemporalNamespace {
  readonly Now: { timeZoneId(): string };
  readonly Instant: {
    readonly prototype: object;
    fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Record<string, AnyFunction> };
  };
}

const orNow = (date: unknown): unknown => (date === undefined ? currentProcess()?.readWallMs() : date);

export function patchCalendars(): void {
  patchIntl();
  const temporal = Reflect.get(globalThis, 'Temporal') as TemporalNamespace | undefined;
  if (temporal !== undefined) patchTemporal(temporal);
}

function patchIntl(): void {
  const { prototype } = Intl.DateTimeFormat;
  const boundFormat = Object.getOwnPropertyDescriptor(prototype, 'format')!.get!;
  Object.defineProperty(prototype, 'format', {
    get() {
      const format = boundFormat.call(this);
      return (date: unknown) => format(orNow(date));
    },
  });
  patchFunction(prototype, 'formatToParts', (_, [date], real, self) => real.call(self, orNow(date)));
  Intl.DateTimeFormat = prototype.constructor = new Proxy(Intl.DateTimeFormat, {
    apply: (real, self, args) => Reflect.apply(real, self, withCurrentZone(args)),
    construct: (real, args, target) => Reflect.construct(real, withCurrentZone(args), target),
  });
}

function patchTemporal({ Now, Instant }: TemporalNamespace): void {
  const instant = () => Instant.fromEpochMilliseconds(currentProcess()!.readWallMs());
  const zoned = (zone: unknown = Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);
  patchFunction(Now, 'instant', instant);
  patchFunction(Now, 'timeZoneId', (_, __, real) => currentZone()?.name ?? real());
  patchFunction(Now, 'zonedDateTimeISO', (_, [zone]) => zoned(zone));
  for (const kind of ['DateTime', 'Date', 'Time'])
    patchFunction(Now, `plain${kind}ISO`, (_, [zone]) => zoned(zone)[`toPlain${kind}`]!());
  patchFunction(Instant.prototype, 'toLocaleString', (_, args, real, self) => real.apply(self, withCurrentZone(args)));
}
