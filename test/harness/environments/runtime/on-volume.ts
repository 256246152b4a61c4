import type fs from 'node:fs';
import { createFsModule } from '../../../../harness/environments/simulated/runtime/fs/fs-module.ts';
import { Volume } from '../../../../harness/environments/simulated/runtime/fs/volume.ts';
import { type Scene, simulated } from './in-process.ts';

export type Fs = typeof fs;

interface VolumeScene extends Scene {
  readonly volume: Volume;
  /** Runs `work` in a new process, in /faultline/n1, and kills the process afterwards. */
  run<T>(work: (fs: Fs) => T | Promise<T>): Promise<T>;
}

export const onVolume = <T>(seed: number, script: (scene: VolumeScene) => Promise<T>): Promise<T> =>
  simulated(
    (scene) => {
      const directory = '/faultline/n1';
      const sync = { minMs: 5, meanExtraMs: 0 };
      const volume = new Volume({ simulation: scene.simulation, seed, name: 'n1', sync, directory });
      const quiet = () => undefined;
      let incarnation = 0;
      const run: VolumeScene['run'] = (work) => {
        const node = scene.runtime.spawn('n1', ++incarnation, quiet);
        const module = createFsModule(node, volume, () => directory, quiet);
        return scene.within(node, () => work(module)).finally(() => node.exit('SIGKILL'));
      };
      return script({ ...scene, volume, run });
    },
    { seed },
  );
