/** Lint rules against two forms that save lines at the reader's cost. Both oxlint and ESLint load this plugin. */

/** `{ ...{ a, b } }` also switches off TypeScript's check for excess properties. */
const noLiteralSpread = {
  create: (context) => ({
    'ObjectExpression > SpreadElement[argument.type="ObjectExpression"]'(node) {
      context.report({ node, message: 'Write these properties directly in the outer object.' });
    },
  }),
};

/** Refuses `const [a, b] = [x, y]` and `[a, b] = [x, y]`, but allows a swap. */
const noParallelAssignment = {
  create(context) {
    const textsOf = ({ elements }) => elements.map((element) => (element ? context.sourceCode.getText(element) : ''));
    const isSwap = (targets, values) => textsOf(targets).sort().join() === textsOf(values).sort().join();

    function check(node, targets, expression) {
      const values = expression?.type === 'TSAsExpression' ? expression.expression : expression;
      if (targets.type !== 'ArrayPattern' || values?.type !== 'ArrayExpression') return;
      // `const [first] = [...set]` takes a value from a collection.
      if (values.elements.some((element) => element?.type === 'SpreadElement')) return;
      if (!isSwap(targets, values)) context.report({ node, message: 'Write one statement for each variable.' });
    }

    return {
      VariableDeclarator: (node) => check(node, node.id, node.init),
      AssignmentExpression: (node) => check(node, node.left, node.right),
    };
  },
};

export default {
  meta: { name: 'plain-code' },
  rules: { 'no-literal-spread': noLiteralSpread, 'no-parallel-assignment': noParallelAssignment },
};
