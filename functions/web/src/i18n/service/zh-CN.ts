import { translator } from './sentences';
import agents from './zh-CN-agents.json';
import analysis from './zh-CN-analysis.json';
import health from './zh-CN-health.json';
import operations from './zh-CN-operations.json';
import plans from './zh-CN-plans.json';
import protection from './zh-CN-protection.json';
import recoveries from './zh-CN-recoveries.json';
import servers from './zh-CN-servers.json';
import switchover from './zh-CN-switchover.json';

export const catalogue: Record<string, string> = { ...agents, ...analysis, ...health, ...operations, ...plans, ...protection, ...recoveries, ...servers, ...switchover };

export const say = translator(catalogue, '。');
