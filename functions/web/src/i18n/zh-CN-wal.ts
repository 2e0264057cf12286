import type { wal } from './en-wal';

export const walZhCN: Record<keyof typeof wal, string> = {
  'wal.field.serverId': '系统标识符',
  'wal.field.binlog': 'WAL 位置',
  'wal.field.receiver': 'WAL 接收进程',
  'wal.field.applier': 'WAL 回放',
  'wal.field.receiverError': 'WAL 接收错误',
  'wal.field.applierError': 'WAL 回放错误',
  'wal.field.read': '已接收到',
  'wal.field.executed': '已回放到',
  'wal.instance.gtid': '各时间线的 WAL',
  'wal.field.executedGtid': '已应用',
  'wal.field.errant': '已分叉',
  'wal.instance.semiSync': '同步复制',
  'wal.problem.errant_gtid': '已分叉',
  'wal.mark.errant': '分叉的 WAL：{set}',
  'wal.action.rejoinHelp': '它将重新成为 {source} 的备库。以下未复制的事务会被丢弃：',
  'wal.durability.semiSynchronous': '部分同步',
  'wal.durability.semiSynchronous.help': '提交等待备库，但某项设置允许部分提交不经等待即完成。',
};
