// Returns the scene as a tree, without the parts that only a running page needs. If given the tree for another
// language, returns an SVG of the given class with only what both trees share, which excludes all text.
const [other, picture] = arguments;
const left = 'title, defs, .sc-target';
const idle = /^(aria-|data-|role$|tabindex$)/;
const bare = (node) => {
  if (node.nodeType === Node.TEXT_NODE) return node.data;
  const attributes = [...node.attributes].filter(({ name }) => !idle.test(name));
  const start = node.tagName + attributes.map(({ name, value }) => ` ${name}="${value}"`).join('');
  // Flatten plain groups, because their number differs between languages.
  const inside = [...node.childNodes].filter((child) => !child.matches?.(left)).map(bare);
  return { start, inside: inside.flatMap((child) => (child.start === 'g' ? child.inside : [child])) };
};
const common = (some, others) => {
  let from = 0;
  return some.flatMap((one) => {
    const at = others.findIndex((two, at) => at >= from && (two.start ?? two) === (one.start ?? one));
    if (at < 0) return [];
    from = at + 1;
    return [one.start ? { start: one.start, inside: common(one.inside, others[at].inside) } : one];
  });
};
const markup = (node) => {
  if (!node.start) return node;
  const inside = node.inside.map(markup).join('');
  if (inside) return `<${node.start}>${inside}</${node.start.split(' ')[0]}>`;
  return /^(g|text|tspan)\b/.test(node.start) ? '' : `<${node.start}/>`;
};
const svg = document.querySelector('.sc-svg');
const tree = bare(svg);
if (!other) return tree;
const box = svg.getAttribute('viewBox');
const lines = common(tree.inside, other.inside).map(markup).filter(Boolean).join('\n');
return `<svg class="sc-svg ${picture}" viewBox="${box}">\n${lines}\n</svg>\n`;
