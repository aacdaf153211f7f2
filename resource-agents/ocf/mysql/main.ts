import { runProgram } from '../../shared/mysql-family/actions.ts';
import { MYSQL } from './flavor.ts';
import { mysql } from './mysql.ts';

await runProgram(mysql, MYSQL);
