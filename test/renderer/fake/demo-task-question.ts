import type { Job } from '../../../shared/contract/job-views.ts';
import type { TaskQuestion } from '../../../shared/contract/questions.ts';
import { nodes } from './demo-swarm.ts';

/** A task of job 214 asks for a file. */
export const demoTaskQuestion: TaskQuestion = {
  id: 'q1',
  job: 214,
  machine: { id: nodes.studio.id, name: nodes.studio.name },
  program: 'ffmpeg',
  access: 'open',
  reason: 'elsewhere',
  path: '/home/ada/Downloads/logo.png',
  folder: '/home/ada/Downloads',
  isWide: true,
  root: '/home/ada/reels',
  home: '/home/ada',
  text: 'ffmpeg on studio-mac wants to read ~/Downloads/logo.png',
  prompt: 'Allow “ffmpeg” on studio-mac to read logo.png?',
  command: 'skein answers --send /home/ada/Downloads/logo.png',
};

export function withTaskQuestion(job: Job): Job {
  if (job.id !== demoTaskQuestion.job) return job;
  const reason = `waits for your answer: ${demoTaskQuestion.text}`;
  const hint = 'The question is at the top of the window.';
  return { ...job, question: demoTaskQuestion, status: { ...job.status, text: reason }, reason, hint };
}
