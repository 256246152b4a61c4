/** Makes `Date`, `performance.now` and `process.hrtime` read the clocks of the current process. */
import { nsPerMs, nsPerSecond } from '../../../../support/time.ts';
import { patchCalendars } from './calendars.ts';
import { currentProcess } from './current.ts';
import { inCurrentZone, patchTimeZone } from './time-zone.ts';

/** The monotonic clock of a host starts at its boot, not at that of a process. */
const hostUptimeNs = 1000 * nsPerSecond;

export function patchClocks(): void {
  patchTimeZone();
  patchDate();
  patchCalendars();
  patchPerformance();
  patchHrtime();
}

function patchDate(): void {
  const RealDate = Date;
  const realNow = Date.now;
  const now = (): number => currentProcess()?.readWallMs() ?? realNow();
  // A function and not a subclass, so that all dates have one prototype.
  function VirtualDate(...args: unknown[]): Date | string {
    if (new.target === undefined) return new RealDate(now()).toString();
    const target = new.target === VirtualDate ? RealDate : new.target;
    return Reflect.construct(RealDate, args.length === 0 ? [now()] : inCurrentZone(args), target);
  }
  RealDate.now = now;
  Object.defineProperties(VirtualDate, Object.getOwnPropertyDescriptors(RealDate));
  RealDate.prototype.constructor = VirtualDate;
  globalThis.Date = VirtualDate as unknown as DateConstructor;
}

function patchPerformance(): void {
  const realNow = performance.now.bind(performance);
  const { timeOrigin } = performance;
  performance.now = function now() {
    const process = currentProcess();
    return process === undefined ? realNow() : (process.readMonotonicNs() - process.startedNs) / nsPerMs;
  };
  Object.defineProperty(performance, 'timeOrigin', {
    configurable: true,
    get: () => currentProcess()?.timeOriginMs ?? timeOrigin,
  });
}

function patchHrtime(): void {
  const { hrtime: real, uptime: realUptime } = process;
  const realBigint = real.bigint;
  function hrtime(since?: [number, number]): [number, number] {
    const owner = currentProcess();
    if (owner === undefined) return real(since);
    const ns = hostUptimeNs + owner.readMonotonicNs() - (since === undefined ? 0 : since[0] * nsPerSecond + since[1]);
    const seconds = Math.floor(ns / nsPerSecond);
    return [seconds, ns - seconds * nsPerSecond];
  }
  hrtime.bigint = (): bigint => {
    const owner = currentProcess();
    return owner === undefined ? realBigint() : BigInt(hostUptimeNs + owner.readMonotonicNs());
  };
  real.bigint = hrtime.bigint;
  process.hrtime = hrtime;
  process.uptime = () => (currentProcess() === undefined ? realUptime() : performance.now() / 1000);
}
