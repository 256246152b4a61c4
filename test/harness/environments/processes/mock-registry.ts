import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

interface Release {
  readonly manifest: object;
  readonly tarball: Buffer;
  readonly integrity: string;
}

/** An npm registry on loopback. Each of its packages has a file `origin` with the registry's label. */
export async function mockRegistry(label: string, scratch: string, token?: string) {
  const packages = new Map<string, Map<string, Release>>();
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(request.url!);
    if (token !== undefined && request.headers.authorization !== `Bearer ${token}`)
      return void response.writeHead(401).end('{}');
    const [, feed, name, version] =
      /^\/([^/]+)\/(.+?)(?:\/-\/(.+)\.tgz)?$/.exec(decodeURIComponent(request.url!)) ?? [];
    const releases = packages.get(name ?? '');
    if (releases === undefined) return void response.writeHead(404).end('{}');
    if (version !== undefined) return void response.end(releases.get(version)!.tarball);
    const versions = [...releases].map(([version, { manifest, integrity }]) => [
      version,
      { ...manifest, dist: { integrity, tarball: `${urlOf(feed)}${name}/-/${version}.tgz` } },
    ]);
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ name, 'dist-tags': {}, versions: Object.fromEntries(versions) }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const urlOf = (feed = 'npm'): string => `http://127.0.0.1:${port}/${feed}/`;
  return {
    urlOf,
    requests,
    /** @returns the integrity hash */
    publish(name: string, version: string, fields: object = {}): string {
      const folder = mkdtempSync(join(scratch, 'release-'));
      const manifest = { name, version, ...fields };
      mkdirSync(join(folder, 'package'));
      writeFileSync(join(folder, 'package/package.json'), JSON.stringify(manifest));
      writeFileSync(join(folder, 'package/origin'), label);
      const tarball = execFileSync('tar', ['-czf', '-', 'package'], { cwd: folder });
      const integrity = `sha512-${createHash('sha512').update(tarball).digest('base64')}`;
      packages.set(name, (packages.get(name) ?? new Map()).set(version, { manifest, tarball, integrity }));
      return integrity;
    },
    close: () => new Promise((resolve) => server.close(resolve).closeAllConnections()),
  };
}

export type MockRegistry = Awaited<ReturnType<typeof mockRegistry>>;
