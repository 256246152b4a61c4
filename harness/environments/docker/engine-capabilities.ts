import type Docker from 'dockerode';

/** Derived from SystemInfo (Docker Engine API), which is queried once before any resource is created. */
export interface EngineCapabilities {
  /** One human-readable line: version, cgroup version and unsupported limits. */
  readonly summary: string;
  /** Often false for rootless engines. */
  readonly supportsCpuLimit: boolean;
}

export async function engineCapabilities(engine: Docker): Promise<EngineCapabilities> {
  const info = (await engine.info()) as Partial<Info>;
  const isRootless = info.SecurityOptions?.includes('name=rootless') ?? false;
  // An engine without support for these limits still accepts them, with only a warning.
  const missing = [...(info.CpuCfsQuota === false ? ['CPU'] : []), ...(info.MemoryLimit === false ? ['memory'] : [])];
  const kind = `${isRootless ? 'rootless, ' : ''}cgroup v${info.CgroupVersion ?? '1'}`;
  const lack = missing.length === 0 ? '' : `; it cannot limit ${missing.join(' and ')}`;
  return {
    summary: `Docker Engine ${info.ServerVersion} (${kind}) on ${info.OperatingSystem}${lack}`,
    supportsCpuLimit: info.CpuCfsQuota !== false,
  };
}

interface Info {
  readonly ServerVersion: string;
  readonly OperatingSystem: string;
  readonly CgroupVersion: '1' | '2';
  readonly SecurityOptions: readonly string[];
  readonly CpuCfsQuota: boolean;
  readonly MemoryLimit: boolean;
}
