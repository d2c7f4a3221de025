import type { Plan } from '../../../shared/contract/plans.ts';
import type { FolderAnswers, Question } from '../../../shared/contract/questions.ts';
import { demoPlans } from './demo-plans.ts';
import type { FakeHandlers } from './fake-transport.ts';

/** A remembered answer of every kind. */
const demoAnswers: (FolderAnswers & { isMissing?: boolean })[] = [
  {
    folder: '/home/ada/thesis',
    answers: [
      { subject: { type: 'folder' }, travels: true },
      { subject: { type: 'pattern', folder: '.', line: 'data/' }, travels: true },
      { subject: { type: 'git' }, travels: true },
      { subject: { type: 'secret', path: '.env' }, travels: false },
      { subject: { type: 'variable', name: 'API_TOKEN' }, travels: false },
    ],
    paths: [
      { type: 'path', path: '/home/ada/notes/refs.bib', travels: true },
      { type: 'folder', path: '/media/scans', travels: false },
      { type: 'folder', path: '/home/ada/Downloads', travels: true, isOnce: true },
    ],
  },
  {
    folder: '/home/ada/old-site',
    isMissing: true,
    answers: [
      { subject: { type: 'folder' }, travels: false },
      { subject: { type: 'folder', program: 'pandoc' }, travels: false, workers: 'all' },
      { subject: { type: 'folder', program: 'make' }, travels: false, workers: 'on-demand' },
      { subject: { type: 'folder', program: './build.sh' }, travels: false },
    ],
  },
  {
    folder: '/home/ada/.local/share/skein',
    answers: [{ subject: { type: 'profile', name: 'CFLAGS' }, travels: true }],
  },
];

export const answerHandlers = (isEmpty: boolean): FakeHandlers => ({
  'files.answers': () => ({ folders: isEmpty ? [] : demoAnswers }),
  'tasks.answers': () => ({ folder: '/home/ada/reels', answers: [] }),
  'tasks.questions': () => ({ questions: [] }),
});

const question: Question = {
  kind: 'folder',
  folder: '/home/ada/reports',
  reason: './report.py may read other files in this folder, such as sales.csv.',
  items: [
    {
      subject: { type: 'folder', program: './report.py' },
      label: 'reports',
      files: 12,
      bytes: 48_000,
      hasMore: false,
      examples: ['sales.csv'],
      canTravel: true,
    },
  ],
};

export const demoPlanQuestion = { plan: 2, name: 'Weekly report', question };

export const demoAskingPlans = (now: number): Plan[] =>
  demoPlans(now).flatMap((plan) => (plan.id === demoPlanQuestion.plan ? { ...plan, question } : []));
