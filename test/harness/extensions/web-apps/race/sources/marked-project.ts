/**
 * A copy of `apps`, in which each statement carries the line that it must get as a value: `@here`, `@next`, `@none`, or
 * `@maybe` for this line or none. Those with `@same` stay identical, and are told apart by their order.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import type { RaceVerdict } from '../../../../../../harness/store/race-record.ts';
import { faultline } from '../../../../../support/command-line.ts';

const apps = join(import.meta.dirname, 'apps');
const mark = /@(here|next|none|maybe)(\d+)/g;

export class MarkedProject {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
    for (const name of readdirSync(apps)) {
      const lines = readFileSync(join(apps, name), 'utf8').split('\n');
      const marked = lines.map((line, at) => line.replace(/@(here|next|none|maybe)/, (kind) => kind + (at + 1)));
      this.write(name, marked.join('\n'));
    }
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.path, name)), { recursive: true });
    writeFileSync(join(this.path, name), text);
  }

  async race(command: string[], others: string[] = []): Promise<RaceVerdict & { stderr: string }> {
    const dependsOn = ['postgres', ...others];
    const services = Object.fromEntries(dependsOn.map((service) => [service, { service }]));
    const urls = Object.fromEntries(dependsOn.map((name) => [`${name.toUpperCase()}_URL`, `{{urls.${name}}}`]));
    const roles = { ...services, app: { command, dependsOn, environment: { ...urls, PORT: '{{clientPort}}' } } };
    const races = { twice: { concurrent: [1, 2].map(() => ({ method: 'POST', path: '/' })) } };
    const system = { name: 'marked', summary: 'marked', readyWithin: '1m', roles, clientsUse: 'app', races };
    this.write('system.yaml', JSON.stringify(system));
    const where = ['--system', join(this.path, 'system.yaml'), '--store', join(this.path, 'store')];
    const { code, stdout, stderr } = await faultline('race', ...where, '--json');
    expect(code, stdout + stderr).toBeLessThan(2);
    return { ...JSON.parse(stdout), stderr };
  }

  expectLines({ findings }: RaceVerdict, file: string): void {
    const code = readFileSync(join(this.path, file), 'utf8');
    const identical = code.split('\n').flatMap((line, at) => (line.includes('@same') ? `${file}:${at + 1}` : []));
    for (const request of [0, 1]) {
      const statements = findings[0]!.lines
        .filter((line) => line.request === request)
        .map(({ text, parameters, source, whyNoSource }) => ({
          content: `${text} ${parameters} `,
          places: (source ? [source, ...(source.callers ?? [])] : []).map((one) => `${one.file}:${one.line}`),
          whyNoSource,
        }));
      const withMark = (text: string) => statements.filter(({ content }) => new RegExp(`${text}\\b`).test(content));
      expect.soft(withMark('@same').flatMap(({ places }) => places)).toEqual(identical);
      for (const [text, kind, line] of code.matchAll(mark)) {
        expect.soft(withMark(text), text).not.toEqual([]);
        for (const { places, whyNoSource } of withMark(text)) {
          const hasNone = kind === 'none' || (kind === 'maybe' && places.length === 0);
          const expected = hasNone ? undefined : `${file}:${Number(line) + (kind === 'next' ? 1 : 0)}`;
          expect.soft(places.at(-1), `${text} ${whyNoSource}`).toBe(expected);
        }
      }
    }
  }
}
