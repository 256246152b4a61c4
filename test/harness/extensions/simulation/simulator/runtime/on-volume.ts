import type fs from 'node:fs';
import { createFsModule } from '../../../../../../harness/extensions/simulation/simulator/runtime/fs/fs-module.ts';
import { Volume } from '../../../../../../harness/extensions/simulation/simulator/runtime/fs/volume.ts';
import { type Scene, simulated } from './in-process.ts';

export type Fs = typeof fs;

interface VolumeScene extends Scene {
  readonly volume: Volume;
  /** Runs `work` in a new process, in /faultline/n1, and kills the process afterwards. */
  run<T>(work: (fs: Fs) => T | Promise<T>): Promise<T>;
  /** The same for the node n2. */
  readonly runOnPeer: VolumeScene['run'];
}

export const onVolume = <T>(seed: number, script: (scene: VolumeScene) => Promise<T>): Promise<T> =>
  simulated(
    (scene) => {
      const nodeOf = (name: string) => {
        const directory = `/faultline/${name}`;
        const sync = { minMs: 5, meanExtraMs: 0 };
        const volume = new Volume({ simulation: scene.simulation, seed, name, sync, directory });
        const quiet = () => undefined;
        let incarnation = 0;
        const run: VolumeScene['run'] = (work) => {
          const node = scene.runtime.spawn(name, ++incarnation, quiet);
          const module = createFsModule(node, volume, () => directory, quiet);
          return scene.within(node, () => work(module)).finally(() => node.exit('SIGKILL'));
        };
        return { volume, run };
      };
      return script({ ...scene, ...nodeOf('n1'), runOnPeer: nodeOf('n2').run });
    },
    { seed },
  );
