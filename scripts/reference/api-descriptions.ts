/** Reads the doc comment of each procedure in the contract, which becomes its description in the OpenAPI document. */
import { join } from 'node:path';
import ts from 'typescript';

const contractFile = join(import.meta.dirname, '../../shared/contract/contract.ts');

export const apiDescriptionsFile = join(import.meta.dirname, '../../src-main/hosts/node/api-descriptions.json');

/** The descriptions by operation id, such as `kv.put`, as JSON. */
export function renderApiDescriptions(): string {
  const program = ts.createProgram([contractFile], { allowImportingTsExtensions: true, noEmit: true, types: [] });
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(contractFile) as ts.SourceFile) as ts.Symbol;
  const membersOf = (symbol: ts.Symbol): ts.Symbol[] => checker.getTypeOfSymbol(symbol).getProperties();
  const areas = membersOf(checker.tryGetMemberInModuleExports('contract', module) as ts.Symbol);
  const entries = areas.flatMap((area) =>
    membersOf(area).map((procedure) => [
      `${area.name}.${procedure.name}`,
      ts.displayPartsToString(procedure.getDocumentationComment(checker)).replaceAll(/\s*\n\s*/g, ' '),
    ]),
  );
  return `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`;
}
