import type { SkeinServices } from '../../../src-main/api/service-interfaces.ts';

/** A machine whose folders are all empty. */
export const fakeFiles: SkeinServices['files'] = {
  places: async () => ({ home: '/home/anna', recent: [] }),
  look: async ({ path }) => ({ path, parent: null, writable: true, entries: [], total: 0 }),
  expand: async ({ paths }) => ({ files: paths }),
  answers: async () => ({ folders: [] }),
  storeAnswers: async () => ({}),
  answerPath: async () => ({ isOnce: false }),
  questions: async () => ({ questions: [] }),
  async *watchQuestions() {
    yield { questions: [] };
  },
  answerQuestion: async () => ({ isAnswered: false }),
  forgetAnswers: async () => ({}),
  keepUpload: async ({ upload }) => ({ folder: `/uploads/${upload}`, results: '/home/anna/Downloads' }),
  forgetUpload: async () => ({}),
};
