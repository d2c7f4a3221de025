import { createProgramRegistry } from '../src-main/compose/programs.ts';

export const testPrograms = createProgramRegistry();
