//! What a Rust file declares and refers to, outside its tests. Positions are byte offsets.

use proc_macro2::{Span, TokenStream, TokenTree};
use std::ops::Range;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{Attribute, Expr, Item, Signature, Type, UseTree};

#[derive(Debug, Default)]
pub(crate) struct Outline {
    /// The functions that have a body, in order.
    pub(crate) functions: Vec<Function>,
    pub(super) types: Vec<String>,
    pub(super) modules: Vec<String>,
    pub(super) paths: Vec<Path>,
    pub(super) calls: Vec<MethodCall>,
    /// The items that have `#[cfg(test)]`.
    pub(super) tests: Vec<Range<usize>>,
    /// While reading: the type of the enclosing `impl` block.
    owner: Option<String>,
}

#[derive(Debug)]
pub(crate) struct Function {
    pub(crate) name: String,
    /// The type that it is a method of.
    pub(super) owner: Option<String>,
    pub(crate) is_const: bool,
    /// The offset of `fn`.
    pub(crate) start: usize,
    /// Includes the braces.
    pub(crate) body: Range<usize>,
}

/// A path in a `use` tree, a type, an expression or a macro's arguments.
#[derive(Debug)]
pub(super) struct Path {
    pub(super) at: usize,
    pub(super) segments: Vec<String>,
    /// The name that a `use` or a `type` gives it.
    pub(super) name: Option<String>,
}

#[derive(Debug)]
pub(super) struct MethodCall {
    pub(super) at: usize,
    pub(super) name: String,
    /// The receiver's type, which is known only for `self`.
    pub(super) owner: Option<String>,
}

impl Outline {
    pub(super) fn of(file: &syn::File) -> Self {
        let mut outline = Self::default();
        outline.visit_file(file);
        outline
    }

    /// Notes the item if only tests have it.
    fn is_test(&mut self, attributes: &[Attribute], item: &impl Spanned) -> bool {
        let is_cfg_test = |attribute: &Attribute| {
            attribute
                .meta
                .require_list()
                .is_ok_and(|list| list.path.is_ident("cfg") && list.tokens.to_string() == "test")
        };
        let is_test = attributes.iter().any(is_cfg_test);
        if is_test {
            self.tests.push(item.span().byte_range());
        }
        is_test
    }

    fn add_function(&mut self, signature: &Signature, body: &syn::Block, owner: Option<String>) {
        self.functions.push(Function {
            name: signature.ident.to_string(),
            owner,
            is_const: signature.constness.is_some(),
            start: start(signature.fn_token.span),
            body: body.brace_token.span.join().byte_range(),
        });
    }

    fn add_path(&mut self, path: &syn::Path, name: Option<String>) {
        let Some(first) = path.segments.first() else { return };
        let segments = path.segments.iter().map(|segment| segment.ident.to_string()).collect();
        self.paths.push(Path { at: start(first.ident.span()), segments, name });
    }

    fn add_imports(&mut self, tree: &UseTree, mut segments: Vec<String>) {
        let (span, last, alias) = match tree {
            UseTree::Path(path) => {
                segments.push(path.ident.to_string());
                return self.add_imports(&path.tree, segments);
            }
            UseTree::Group(group) => {
                return group.items.iter().for_each(|tree| self.add_imports(tree, segments.clone()));
            }
            UseTree::Name(it) => (it.ident.span(), it.ident.to_string(), None),
            UseTree::Rename(it) => (it.ident.span(), it.ident.to_string(), Some(it.rename.to_string())),
            UseTree::Glob(it) => (it.star_token.span, "*".into(), None),
        };
        if last != "self" {
            segments.push(last);
        }
        let name = alias.or_else(|| segments.last().cloned());
        self.paths.push(Path { at: start(span), segments, name });
    }

    /// A macro's arguments have no grammar, so this looks for `a::b` and `.name(…)` in their tokens.
    fn add_tokens(&mut self, tokens: TokenStream) {
        let tokens = Vec::from_iter(tokens);
        let is = |index: usize, text: &str| tokens.get(index).is_some_and(|token| is_token(token, text));
        let mut index = 0;
        while let Some(token) = tokens.get(index) {
            let at = || start(token.span());
            match (token, tokens.get(index + 1)) {
                (TokenTree::Group(group), _) => self.add_tokens(group.stream()),
                (TokenTree::Ident(name), Some(TokenTree::Group(_))) if index > 0 && is(index - 1, ".") => {
                    let owner = if index > 1 && is(index - 2, "self") { self.owner.clone() } else { None };
                    self.calls.push(MethodCall { at: at(), name: name.to_string(), owner });
                }
                (TokenTree::Ident(first), _) => {
                    let mut segments = vec![first.to_string()];
                    while let Some(TokenTree::Ident(next)) = tokens.get(index + 3)
                        && is(index + 1, ":")
                        && is(index + 2, ":")
                    {
                        segments.push(next.to_string());
                        index += 3;
                    }
                    if segments.len() > 1 {
                        self.paths.push(Path { at: at(), segments, name: None });
                    }
                }
                _ => {}
            }
            index += 1;
        }
    }
}

impl Visit<'_> for Outline {
    fn visit_item(&mut self, item: &Item) {
        if self.is_test(attributes(item), item) {
            return;
        }
        match item {
            Item::Fn(it) => self.add_function(&it.sig, &it.block, None),
            Item::Mod(it) => self.modules.push(it.ident.to_string()),
            Item::Struct(it) => self.types.push(it.ident.to_string()),
            Item::Enum(it) => self.types.push(it.ident.to_string()),
            Item::Type(it) => {
                self.types.push(it.ident.to_string());
                if let Type::Path(target) = &*it.ty {
                    self.add_path(&target.path, Some(it.ident.to_string()));
                }
            }
            Item::Use(it) => self.add_imports(&it.tree, Vec::new()),
            _ => {}
        }
        visit::visit_item(self, item);
    }

    fn visit_item_impl(&mut self, block: &syn::ItemImpl) {
        let owner = match &*block.self_ty {
            Type::Path(it) => it.path.segments.last().map(|segment| segment.ident.to_string()),
            _ => None,
        };
        let outer = std::mem::replace(&mut self.owner, owner);
        visit::visit_item_impl(self, block);
        self.owner = outer;
    }

    fn visit_impl_item_fn(&mut self, method: &syn::ImplItemFn) {
        if !self.is_test(&method.attrs, method) {
            self.add_function(&method.sig, &method.block, self.owner.clone());
            visit::visit_impl_item_fn(self, method);
        }
    }

    fn visit_expr_method_call(&mut self, call: &syn::ExprMethodCall) {
        let is_on_self = matches!(&*call.receiver, Expr::Path(it) if it.path.is_ident("self"));
        let owner = if is_on_self { self.owner.clone() } else { None };
        self.calls.push(MethodCall { at: start(call.method.span()), name: call.method.to_string(), owner });
        visit::visit_expr_method_call(self, call);
    }

    fn visit_path(&mut self, path: &syn::Path) {
        // A single name is local, or has an import.
        if path.segments.len() > 1 {
            self.add_path(path, None);
        }
        visit::visit_path(self, path);
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.add_tokens(call.tokens.clone());
        visit::visit_macro(self, call);
    }
}

fn attributes(item: &Item) -> &[Attribute] {
    match item {
        Item::Const(it) => &it.attrs,
        Item::Enum(it) => &it.attrs,
        Item::Fn(it) => &it.attrs,
        Item::Impl(it) => &it.attrs,
        Item::Macro(it) => &it.attrs,
        Item::Mod(it) => &it.attrs,
        Item::Struct(it) => &it.attrs,
        Item::Use(it) => &it.attrs,
        _ => &[],
    }
}

fn is_token(token: &TokenTree, text: &str) -> bool {
    match token {
        TokenTree::Ident(ident) => ident == text,
        TokenTree::Punct(punct) => text.starts_with(punct.as_char()),
        _ => false,
    }
}

fn start(span: Span) -> usize {
    span.byte_range().start
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_found_in_imports_expressions_and_macros_but_not_in_tests() {
        let code = "use crate::{a::{self, B as C}, d::*};
            pub(super) fn f() { super::g(); html! { <p>{ crate::h::i(x) }</p> } }
            #[cfg(test)] use crate::j;";
        let outline = Outline::of(&syn::parse_file(code).unwrap());
        let paths = Vec::from_iter(outline.paths.iter().map(|path| path.segments.join("::")));
        assert_eq!(paths, ["crate::a", "crate::a::B", "crate::d::*", "super::g", "crate::h::i"]);
    }
}
