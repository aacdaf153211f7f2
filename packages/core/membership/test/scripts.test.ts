import { testScripts } from '../../../../test/scripted/run-scripts.ts';
import { commands } from './driver/commands.ts';
import { Context } from './driver/context.ts';

testScripts(new URL('../testdata/', import.meta.url), { commands, begin: () => new Context() });
