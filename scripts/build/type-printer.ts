import ts from 'typescript';

/** Global types, which are never expanded. */
const globalTypes: ReadonlySet<string> = new Set(['AbortSignal', 'AsyncIterableIterator', 'Promise']);

/** Prints TypeScript types expanded down to built-in ones, keeping the doc comments of their fields. */
export class TypePrinter {
  readonly #checker: ts.TypeChecker;
  readonly #names: ReadonlyMap<ts.Type, string>;

  /** `names`: types that are referred to by name wherever they occur inside others. */
  constructor(checker: ts.TypeChecker, names: ReadonlyMap<ts.Type, string>) {
    this.#checker = checker;
    this.#names = names;
  }

  /** Prints a nested type: by name if it has one, otherwise expanded. */
  reference(type: ts.Type): string {
    return this.#names.get(type) ?? this.expand(type);
  }

  /** Prints a type's structure. */
  expand(type: ts.Type): string {
    if (type.isUnion()) return this.#union(type);
    if ((type.flags & ts.TypeFlags.Object) === 0) return this.#checker.typeToString(type);
    const [first] = this.#checker.getTypeArguments(type as ts.TypeReference);
    if (this.#checker.isArrayType(type) && first !== undefined) return `(${this.reference(first)})[]`;
    const { name = '' } = type.getSymbol() ?? {};
    if (globalTypes.has(name)) return first === undefined ? name : `${name}<${this.reference(first)}>`;
    const [call] = type.getCallSignatures();
    return call === undefined ? this.#fields(type) : this.#function(call);
  }

  /** Prints a property with its doc comment. */
  field(symbol: ts.Symbol): string {
    const isOptional = (symbol.flags & ts.SymbolFlags.Optional) !== 0;
    const type = this.reference(this.#checker.getTypeOfSymbol(symbol));
    return `${this.comment(symbol)}${JSON.stringify(symbol.name)}${isOptional ? '?' : ''}: ${type};`;
  }

  comment(symbol: ts.Symbol): string {
    const text = ts.displayPartsToString(symbol.getDocumentationComment(this.#checker));
    return text === '' ? '' : `\n/** ${text} */\n`;
  }

  #union(type: ts.UnionType): string {
    // Outside the node, a message is its text.
    const plain = type.types.filter(
      (member) => !['Message', 'RenderedText'].includes((member.aliasSymbol ?? member.getSymbol())?.name ?? ''),
    );
    if (plain.length < type.types.length) return plain.map((member) => this.reference(member)).join(' | ');
    const isNamed = type.types.some((member) => (member.flags & ts.TypeFlags.Object) !== 0);
    if (!isNamed) return this.#checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation);
    return type.types.map((member) => this.reference(member)).join(' | ');
  }

  #function(call: ts.Signature): string {
    const parameters = call.getParameters().map((parameter) => {
      const declared = parameter.valueDeclaration;
      const isOptional = declared !== undefined && ts.isParameter(declared) && declared.questionToken !== undefined;
      return `${parameter.name}${isOptional ? '?' : ''}: ${this.reference(this.#checker.getTypeOfSymbol(parameter))}`;
    });
    return `(${parameters.join(', ')}) => ${this.reference(call.getReturnType())}`;
  }

  #fields(type: ts.Type): string {
    const index = this.#checker
      .getIndexInfosOfType(type)
      .map((info) => `[name: string]: ${this.reference(info.type)};`);
    const fields = this.#checker.getPropertiesOfType(type).map((symbol) => this.field(symbol));
    return `{ ${[...index, ...fields].join(' ')} }`;
  }
}
