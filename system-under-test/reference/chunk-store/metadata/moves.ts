import { hostOf } from '../chunks/volumes.ts';
import type { Move, Parts } from './operation.ts';

/** `volumes` are the candidates for the substitutes, least loaded first. */
export const withSubstitutes = (parts: Parts, { host, copies }: Move, volumes: readonly string[]): Parts =>
  parts.map((own) => {
    const hosts = own.map(hostOf);
    const substitute = volumes.find((volume) => !hosts.includes(hostOf(volume)));
    return substitute === undefined || !hosts.includes(host) || own.length > copies ? own : [...own, substitute];
  });

export const withoutMoved = (parts: Parts, { host, copies }: Move): Parts =>
  parts.map((own) => (own.length > copies ? own.filter((volume) => hostOf(volume) !== host) : own));
