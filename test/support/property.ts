/** Exports fast-check with a fixed seed, so that results are reproducible. SEED=N tries other cases. */
import * as fc from 'fast-check';
import { SEED } from './random.ts';

fc.configureGlobal({ seed: SEED });

export default fc;
