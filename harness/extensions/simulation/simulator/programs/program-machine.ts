import { allPortsOf } from '../../../../environments/cluster/ports.ts';
import { type LatencyProfile, latencyProfileOf } from '../core/latency-profile.ts';
import { Volume } from '../runtime/fs/volume.ts';
import { TcpNetwork } from '../runtime/net/tcp-network.ts';
import { Runtime, type RuntimeOptions } from '../runtime/runtime.ts';
import type { ProgramLaunches } from './program-launch.ts';

/** The runtime, network and disks of one seed. The clients' modules need them before any node exists. */
export class ProgramMachine {
  readonly runtime: Runtime;
  readonly network: TcpNetwork;
  readonly #options: RuntimeOptions;
  readonly #latencyProfile: LatencyProfile;

  constructor(options: RuntimeOptions, launches: ProgramLaunches) {
    const { simulation, seed } = options;
    const latencyProfile = latencyProfileOf(seed);
    const ports = new Map(
      [...launches].flatMap(([name, { launch }]) => allPortsOf(launch).map((port) => [port, name])),
    );
    this.#options = options;
    this.#latencyProfile = latencyProfile;
    this.runtime = new Runtime(options);
    this.network = new TcpNetwork({ runtime: this.runtime, simulation, seed, latencyProfile, ports });
  }

  createVolume(name: string, directory = '/faultline'): Volume {
    const { simulation, seed } = this.#options;
    return new Volume({ simulation, seed, name, sync: this.#latencyProfile.sync, directory });
  }
}
