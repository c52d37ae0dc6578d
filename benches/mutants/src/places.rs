//! Finds the places of a file where the protocol can be changed, and writes both versions there.
//!
//! | place | the mutant |
//! |---|---|
//! | `if a`, a guard, a comparison | is always true; is never true |
//! | `a && b`, <code>a \|\| b</code> | lacks one of the two |
//! | `a < b`, `a >= b` | has the other boundary |
//! | `x + 1`, `x - 1` | lacks the 1 |
//! | `a.max(b)`, `a.min(b)` | lacks the bound |
//! | an assignment, or a call for its effect: a write, a message, a timer | is left out |
//! | `x.take()` | leaves the value where it is |
//!
//! Conditions that ask for a planted bug are left alone, and so is what only a planted bug executes. Counters and notes are no part of a
//! protocol.

use proc_macro2::Span;
use std::collections::BTreeSet;
use std::mem::discriminant;
use std::ops::Range;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{BinOp, Expr, ReturnType, Stmt};

/// A change at a place of a file.
pub struct Mutant {
    /// File, line, column and change, separated by tabs.
    pub name: String,
    /// The bytes of the original that it changes.
    pub bytes: Range<usize>,
    /// Whether the compiler accepts it.
    pub compiles: bool,
}

/// A text that replaces these bytes of the original.
struct Edit {
    bytes: Range<usize>,
    text: String,
}

/// A file with all its mutants.
pub struct Mutated {
    pub mutants: Vec<Mutant>,
    pub text: String,
    edits: Vec<Edit>,
}

impl Mutated {
    /// The place in the original of a byte of the text.
    pub fn original(&self, byte: usize) -> usize {
        let (mut original, mut here) = (0, 0);
        for edit in &self.edits {
            let kept = edit.bytes.start - original;
            if here + kept > byte {
                break;
            }
            here += kept + edit.text.len();
            original = edit.bytes.end;
            if here > byte {
                return edit.bytes.start;
            }
        }
        original + (byte - here.min(byte))
    }
}

/// Methods of `Context` that have an effect on others, and return nothing.
const EFFECTS: &[&str] = &["write", "write_lazily", "send", "arm", "disarm", "reply"];
/// Calls that are no part of a protocol.
const NOT_PROTOCOL: &[&str] = &["count", "note", "work", "reserve", "shrink_to_fit"];
/// Functions that only tell people and properties about a node.
const ONLY_TELL: &[&str] = &["show", "role", "kind", "kinds", "fmt"];
/// Traits that set up and judge a protocol. An example implements them in the same file.
const JUDGING: &[&str] = &["Monitor", "Pattern", "System"];
/// Methods that take a condition.
const CONDITIONED: &[&str] = &[
    "all",
    "any",
    "extract_if",
    "filter",
    "find",
    "is_none_or",
    "is_ok_and",
    "is_some_and",
    "partition",
    "position",
    "retain",
    "rposition",
    "skip_while",
    "take_while",
];

/// The names of functions that return nothing, in these files and nowhere else something.
pub fn units<'a>(files: impl Iterator<Item = &'a syn::File>) -> BTreeSet<String> {
    #[derive(Default)]
    struct Functions {
        units: BTreeSet<String>,
        others: BTreeSet<String>,
    }
    impl<'ast> Visit<'ast> for Functions {
        fn visit_signature(&mut self, signature: &'ast syn::Signature) {
            let unit = matches!(signature.output, ReturnType::Default);
            if unit { &mut self.units } else { &mut self.others }.insert(signature.ident.to_string());
        }
    }
    let mut functions = Functions::default();
    files.for_each(|file| functions.visit_file(file));
    let effects = EFFECTS.iter().map(|name| (*name).to_owned());
    functions.units.difference(&functions.others).cloned().chain(effects).collect()
}

/// Writes a file with its mutants, which are numbered from `first` on. Those whose names are in `refused` do not compile.
pub fn mutate(
    (path, source, file): (&str, &str, &syn::File),
    units: &BTreeSet<String>,
    first: usize,
    refused: &BTreeSet<String>,
) -> Mutated {
    let mut places = Places { path, source, units, first, refused, mutants: Vec::new(), edits: Vec::new() };
    if let Some(item) = file.items.first() {
        let start = item.span().byte_range().start;
        places.insert(start, "#[allow(unused_imports)] use crate::mutation::{Bound as _, Take as _};\n".into());
    }
    places.visit_file(file);
    let Places { mutants, edits, .. } = places;
    let (mut text, mut at) = (String::new(), 0);
    for edit in &edits {
        text += &source[at..edit.bytes.start];
        text += &edit.text;
        at = edit.bytes.end;
    }
    text += &source[at..];
    Mutated { mutants, text, edits }
}

/// What a mutant makes of a condition.
#[derive(Clone, Copy, PartialEq)]
enum Becomes {
    Always,
    Never,
}

const BOTH: &[Becomes] = &[Becomes::Never, Becomes::Always];

struct Places<'a> {
    path: &'a str,
    source: &'a str,
    units: &'a BTreeSet<String>,
    first: usize,
    refused: &'a BTreeSet<String>,
    mutants: Vec<Mutant>,
    /// In the order of the file.
    edits: Vec<Edit>,
}

impl Places<'_> {
    fn insert(&mut self, at: usize, text: String) {
        self.replace(at..at, text);
    }

    fn replace(&mut self, bytes: Range<usize>, text: String) {
        self.edits.push(Edit { bytes, text });
    }

    fn text(&self, span: Span) -> &str {
        &self.source[span.byte_range()]
    }

    /// The number of a new mutant, if it compiles.
    fn mutant(&mut self, span: Span, change: String) -> Option<usize> {
        let (start, bytes) = (span.start(), span.byte_range());
        let change = change.split_whitespace().collect::<Vec<_>>().join(" ");
        let name = format!("{}\t{}\t{}\t{change}", self.path, start.line, start.column + 1);
        let compiles = !self.refused.contains(&name);
        self.mutants.push(Mutant { name, bytes, compiles });
        compiles.then_some(self.first + self.mutants.len() - 1)
    }

    /// Writes something before and after what `inside` visits.
    fn wrap(&mut self, bytes: Range<usize>, before: String, after: &str, inside: impl FnOnce(&mut Self)) {
        self.insert(bytes.start, before);
        inside(self);
        self.insert(bytes.end, after.into());
    }

    fn becomes(&mut self, condition: &Expr, becomes: Becomes, inside: impl FnOnce(&mut Self)) {
        let span = condition.span();
        let word = match becomes {
            Becomes::Always => "always",
            Becomes::Never => "never",
        };
        match self.mutant(span, format!("{word}: {}", self.text(span))) {
            Some(number) => {
                self.wrap(span.byte_range(), format!("crate::mutation::{word}({number}, "), ")", inside);
            }
            None => inside(self),
        }
    }

    /// A condition, and what mutants may make of it as a whole. If it has parts, a mutant lacks one of them.
    fn condition(&mut self, condition: &Expr, allowed: &[Becomes]) {
        if let Expr::Paren(paren) = condition {
            return self.condition(&paren.expr, allowed);
        }
        if self.only_planted(condition) {
            return;
        }
        if has_let(condition) {
            self.operands(condition);
            if allowed.contains(&Becomes::Never) {
                let span = condition.span();
                if let Some(number) = self.mutant(span, format!("never: {}", self.text(span))) {
                    self.insert(span.byte_range().end, format!(" && !crate::mutation::on({number})"));
                }
            }
            return;
        }
        // With a part left out it is weaker or stronger already.
        let done = match condition {
            Expr::Binary(binary) if matches!(binary.op, BinOp::And(_)) => Some(Becomes::Always),
            Expr::Binary(binary) if matches!(binary.op, BinOp::Or(_)) => Some(Becomes::Never),
            _ => None,
        };
        let left: Vec<_> = allowed.iter().copied().filter(|becomes| Some(*becomes) != done).collect();
        self.whole(condition, &left);
    }

    fn whole(&mut self, condition: &Expr, left: &[Becomes]) {
        match left {
            [first, others @ ..] => self.becomes(condition, *first, |places| places.whole(condition, others)),
            [] => self.operands(condition),
        }
    }

    /// The parts of a condition, each of which a mutant lacks.
    fn operands(&mut self, condition: &Expr) {
        match condition {
            Expr::Paren(paren) => self.operands(&paren.expr),
            Expr::Binary(binary) if is_logic(&binary.op) => {
                let lacks = if matches!(binary.op, BinOp::And(_)) { Becomes::Always } else { Becomes::Never };
                for operand in [&*binary.left, &*binary.right] {
                    let same =
                        matches!(operand, Expr::Binary(inner) if discriminant(&inner.op) == discriminant(&binary.op));
                    if same || matches!(operand, Expr::Let(_)) {
                        self.operands(operand);
                    } else if !self.asks_for_bug(operand) {
                        self.becomes(operand, lacks, |places| places.operands(operand));
                    }
                }
            }
            Expr::Let(pattern) => self.visit_expr(&pattern.expr),
            _ => self.inside(condition),
        }
    }

    /// What a single condition consists of.
    fn inside(&mut self, condition: &Expr) {
        let Expr::Binary(binary) = condition else { return self.expression(condition) };
        let (function, other) = match binary.op {
            BinOp::Lt(_) => ("less", "<="),
            BinOp::Ge(_) => ("!less", ">"),
            BinOp::Gt(_) => ("more", ">="),
            BinOp::Le(_) => ("!more", "<"),
            _ => return visit::visit_expr_binary(self, binary),
        };
        let span = condition.span();
        let change = format!("{other} in: {}", self.text(span));
        let Some(number) = self.mutant(span, change) else { return visit::visit_expr_binary(self, binary) };
        let (not, name) = function.split_at(usize::from(function.starts_with('!')));
        self.insert(span.byte_range().start, format!("{not}crate::mutation::{name}({number}, &("));
        self.visit_expr(&binary.left);
        self.replace(binary.op.span().byte_range(), "), &(".into());
        self.visit_expr(&binary.right);
        self.insert(span.byte_range().end, "))".into());
    }

    /// Whether it mentions a planted bug, itself and not in one of its parts.
    fn asks_for_bug(&self, condition: &Expr) -> bool {
        match condition {
            Expr::Paren(paren) => self.asks_for_bug(&paren.expr),
            Expr::Binary(binary) if is_logic(&binary.op) => false,
            _ => self.text(condition.span()).contains("Bug::"),
        }
    }

    /// Whether only a planted bug makes it true.
    fn only_planted(&self, condition: &Expr) -> bool {
        match condition {
            Expr::Paren(paren) => self.only_planted(&paren.expr),
            Expr::Binary(binary) => match binary.op {
                BinOp::And(_) => self.only_planted(&binary.left) || self.only_planted(&binary.right),
                BinOp::Or(_) => self.only_planted(&binary.left) && self.only_planted(&binary.right),
                BinOp::Ne(_) => false,
                _ => self.asks_for_bug(condition),
            },
            Expr::Unary(_) => false,
            _ => self.asks_for_bug(condition),
        }
    }

    /// Whether a bug is planted or not is all that it asks.
    fn skips(&self, condition: &Expr) -> bool {
        !has_let(condition) && self.asks_for_bug(condition)
    }

    fn body(&mut self, body: &syn::Block) {
        let start = body.brace_token.span.open().byte_range().end;
        self.insert(start, " crate::mutation::turn();".into());
        self.visit_block(body);
    }

    /// Whether it is an effect that can be left out as a statement.
    fn effect(&self, expression: &Expr) -> bool {
        match expression {
            Expr::Assign(assign) => !matches!(*assign.left, Expr::Infer(_)),
            Expr::Binary(binary) => is_assignment(&binary.op),
            Expr::MethodCall(call) => !NOT_PROTOCOL.contains(&&*call.method.to_string()),
            Expr::Call(_) => true,
            _ => false,
        }
    }

    /// Whether it is an effect that has no value, so that it can be left out anywhere.
    fn unit(&self, expression: &Expr) -> bool {
        self.effect(expression)
            && match expression {
                Expr::Assign(_) | Expr::Binary(_) => true,
                Expr::MethodCall(call) => self.units.contains(&call.method.to_string()),
                Expr::Call(call) => match &*call.func {
                    Expr::Path(path) => {
                        let name = path.path.segments.last().map(|segment| segment.ident.to_string());
                        path.path.segments.len() == 1 && name.is_some_and(|name| self.units.contains(&name))
                    }
                    _ => false,
                },
                _ => false,
            }
    }

    /// The expression itself, after it was decided whether it can be left out.
    fn expression(&mut self, expression: &Expr) {
        match expression {
            // What only counts is no part of a protocol, and neither is when it does.
            Expr::If(branch) if branch.else_branch.is_none() && only_counts(&branch.then_branch) => {}
            Expr::If(branch) => {
                if self.skips(&branch.cond) || self.only_planted(&branch.cond) {
                    if !self.only_planted(&branch.cond) {
                        self.visit_block(&branch.then_branch);
                    }
                } else {
                    // What is left out in one statement need not be left out twice.
                    let statement = match (&branch.then_branch.stmts[..], &branch.else_branch) {
                        ([Stmt::Expr(only, _)], None) => self.effect(only),
                        _ => false,
                    };
                    self.condition(&branch.cond, if statement { &[Becomes::Always] } else { BOTH });
                    self.visit_block(&branch.then_branch);
                }
                if let Some((_, otherwise)) = &branch.else_branch {
                    self.visit_expr(otherwise);
                }
            }
            Expr::While(repeated) => {
                // A loop that never ends would teach nothing.
                self.condition(&repeated.cond, &[Becomes::Never]);
                self.body(&repeated.body);
            }
            Expr::ForLoop(repeated) => {
                self.visit_expr(&repeated.expr);
                self.body(&repeated.body);
            }
            Expr::Loop(repeated) => self.body(&repeated.body),
            Expr::Binary(binary) if is_logic(&binary.op) || is_comparison(&binary.op) => {
                self.condition(expression, BOTH);
            }
            Expr::Binary(binary) if matches!(binary.op, BinOp::Add(_) | BinOp::Sub(_)) => {
                for operand in [&*binary.left, &*binary.right] {
                    match operand {
                        Expr::Lit(literal) if is_one(&literal.lit) => self.without_one(expression, literal.span()),
                        _ => self.visit_expr(operand),
                    }
                }
            }
            Expr::MethodCall(call) => self.method(expression, call),
            Expr::Call(call) if self.text(call.func.span()).ends_with("mem::take") && call.args.len() == 1 => {
                match self.mutant(expression.span(), format!("not taken: {}", self.text(expression.span()))) {
                    Some(number) => {
                        self.replace(call.func.span().byte_range(), "crate::mutation::take".into());
                        self.insert(call.args[0].span().byte_range().start, format!("{number}, "));
                    }
                    None => visit::visit_expr(self, expression),
                }
            }
            _ => visit::visit_expr(self, expression),
        }
    }

    fn without_one(&mut self, sum: &Expr, one: Span) {
        if let Some(number) = self.mutant(sum.span(), format!("without 1: {}", self.text(sum.span()))) {
            let bytes = one.byte_range();
            let (one, zero) = (self.text(one).to_owned(), self.text(one).replacen('1', "0", 1));
            let text = format!("(if crate::mutation::on({number}) {{ {zero} }} else {{ {one} }})");
            self.replace(bytes, text);
        }
    }

    fn method(&mut self, expression: &Expr, call: &syn::ExprMethodCall) {
        let name = call.method.to_string();
        let (verb, given) = match (&*name, call.args.len()) {
            ("take", 0) => ("not taken", 0),
            ("max" | "min", 1) => ("no bound", 1),
            _ => {
                self.visit_expr(&call.receiver);
                for argument in &call.args {
                    match argument {
                        Expr::Closure(closure)
                            if CONDITIONED.contains(&&*name) && !matches!(*closure.body, Expr::Block(_)) =>
                        {
                            self.condition(&closure.body, BOTH);
                        }
                        _ => self.visit_expr(argument),
                    }
                }
                return;
            }
        };
        self.visit_expr(&call.receiver);
        if let Some(number) = self.mutant(expression.span(), format!("{verb}: {}", self.text(expression.span()))) {
            self.insert(call.method.span().byte_range().end, "_unless".into());
            let comma = if given == 0 { "" } else { ", " };
            self.insert(call.paren_token.span.open().byte_range().end, format!("{number}{comma}"));
        }
        call.args.iter().for_each(|argument| self.visit_expr(argument));
    }
}

/// Whether nothing happens here but counting.
fn only_counts(body: &syn::Block) -> bool {
    let counts = |statement: &Stmt| match statement {
        Stmt::Expr(Expr::MethodCall(call), _) => matches!(&*call.method.to_string(), "count" | "note"),
        _ => false,
    };
    !body.stmts.is_empty() && body.stmts.iter().all(counts)
}

fn is_logic(op: &BinOp) -> bool {
    matches!(op, BinOp::And(_) | BinOp::Or(_))
}

fn is_comparison(op: &BinOp) -> bool {
    matches!(op, BinOp::Eq(_) | BinOp::Ne(_) | BinOp::Lt(_) | BinOp::Le(_) | BinOp::Gt(_) | BinOp::Ge(_))
}

fn is_assignment(op: &BinOp) -> bool {
    use BinOp::*;
    matches!(
        op,
        AddAssign(_)
            | SubAssign(_)
            | MulAssign(_)
            | DivAssign(_)
            | RemAssign(_)
            | BitAndAssign(_)
            | BitOrAssign(_)
            | BitXorAssign(_)
            | ShlAssign(_)
            | ShrAssign(_)
    )
}

fn is_one(literal: &syn::Lit) -> bool {
    matches!(literal, syn::Lit::Int(number) if number.base10_digits() == "1")
}

fn has_let(condition: &Expr) -> bool {
    match condition {
        Expr::Let(_) => true,
        Expr::Binary(binary) if matches!(binary.op, BinOp::And(_)) => has_let(&binary.left) || has_let(&binary.right),
        _ => false,
    }
}

fn is_test(attributes: &[syn::Attribute]) -> bool {
    attributes.iter().any(|attribute| attribute.path().is_ident("cfg") || attribute.path().is_ident("test"))
}

fn is_protocol(signature: &syn::Signature) -> bool {
    signature.constness.is_none() && !ONLY_TELL.contains(&&*signature.ident.to_string())
}

impl<'ast> Visit<'ast> for Places<'_> {
    fn visit_expr(&mut self, expression: &'ast Expr) {
        if !self.unit(expression) {
            return self.expression(expression);
        }
        let span = expression.span();
        match self.mutant(span, format!("left out: {}", self.text(span))) {
            Some(number) => {
                let before = format!("if !crate::mutation::on({number}) {{ ");
                self.wrap(span.byte_range(), before, " }", |places| places.expression(expression));
            }
            None => self.expression(expression),
        }
    }

    fn visit_stmt(&mut self, statement: &'ast Stmt) {
        match statement {
            Stmt::Expr(expression, Some(end)) if self.effect(expression) => {
                let (span, end) = (expression.span(), end.span().byte_range().end);
                match self.mutant(span, format!("left out: {}", self.text(span))) {
                    Some(number) => {
                        let before = format!("if !crate::mutation::on({number}) {{ ");
                        let bytes = span.byte_range().start..end;
                        self.wrap(bytes, before, " }", |places| places.expression(expression));
                    }
                    None => self.expression(expression),
                }
            }
            _ => visit::visit_stmt(self, statement),
        }
    }

    fn visit_local(&mut self, local: &'ast syn::Local) {
        if let Some(init) = &local.init {
            // It has a value, whatever else has its name.
            self.expression(&init.expr);
            init.diverge.iter().for_each(|(_, otherwise)| self.visit_expr(otherwise));
        }
    }

    fn visit_arm(&mut self, arm: &'ast syn::Arm) {
        if let Some((_, guard)) = &arm.guard {
            if self.only_planted(guard) {
                return;
            }
            if !self.skips(guard) {
                self.condition(guard, BOTH);
            }
        }
        self.visit_expr(&arm.body);
    }

    fn visit_item_impl(&mut self, item: &'ast syn::ItemImpl) {
        let derived =
            ["Debug", "Deserialize", "Display", "FromStr", "Hash", "Ord", "PartialEq", "PartialOrd", "Serialize"];
        let name = item.trait_.as_ref().and_then(|(_, path, _)| path.segments.last());
        if !is_test(&item.attrs)
            && !name.is_some_and(|name| derived.iter().chain(JUDGING).any(|other| name.ident == other))
        {
            visit::visit_item_impl(self, item);
        }
    }

    fn visit_impl_item_fn(&mut self, function: &'ast syn::ImplItemFn) {
        if !is_test(&function.attrs) && is_protocol(&function.sig) {
            self.visit_block(&function.block);
        }
    }

    fn visit_item_fn(&mut self, function: &'ast syn::ItemFn) {
        if !is_test(&function.attrs) && is_protocol(&function.sig) {
            self.visit_block(&function.block);
        }
    }

    fn visit_trait_item_fn(&mut self, _: &'ast syn::TraitItemFn) {}

    fn visit_item_mod(&mut self, module: &'ast syn::ItemMod) {
        if !is_test(&module.attrs) {
            visit::visit_item_mod(self, module);
        }
    }

    fn visit_item_const(&mut self, _: &'ast syn::ItemConst) {}
    fn visit_item_static(&mut self, _: &'ast syn::ItemStatic) {}
    fn visit_impl_item_const(&mut self, _: &'ast syn::ImplItemConst) {}
    fn visit_type(&mut self, _: &'ast syn::Type) {}
    fn visit_pat(&mut self, _: &'ast syn::Pat) {}
    fn visit_attribute(&mut self, _: &'ast syn::Attribute) {}
    fn visit_macro(&mut self, _: &'ast syn::Macro) {}
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mutated(source: &str, refused: &[&str]) -> Mutated {
        let file = syn::parse_file(source).unwrap();
        let refused = refused.iter().map(|change| format!("f.rs\t{change}")).collect();
        mutate(("f.rs", source, &file), &units([&file].into_iter()), 1, &refused)
    }

    fn changes(source: &str) -> Vec<String> {
        let mutants = mutated(source, &[]).mutants;
        mutants.iter().map(|mutant| mutant.name.rsplit('\t').next().unwrap().to_owned()).collect()
    }

    #[test]
    fn every_comparison_bound_and_effect_has_its_mutants() {
        let code = "fn f() { if a < b && ready { x.y = None; ctx.send(to, n + 1); } }";
        let expected = [
            "never: a < b && ready",
            "always: a < b",
            "<= in: a < b",
            "always: ready",
            "left out: x.y = None",
            "left out: ctx.send(to, n + 1)",
            "without 1: n + 1",
        ];
        assert_eq!(changes(code), expected);
        let taken = changes("fn f() -> u8 { if let Some(x) = o.take() { return x.min(9); } 0 }");
        assert_eq!(taken, ["not taken: o.take()", "never: let Some(x) = o.take()", "no bound: x.min(9)"]);
    }

    #[test]
    fn planted_bugs_counters_and_tests_have_none() {
        assert_eq!(changes("fn f() { if self.has(Bug::Late) { ctx.send(a, b); } ctx.count(N, 1); }"), [""; 0]);
        assert_eq!(changes("fn f() { if a < b { ctx.count(N, 1); } }"), [""; 0]);
        assert_eq!(changes("impl Monitor<Msg> for Sum { fn step() { x = 1; } }"), [""; 0]);
        assert_eq!(changes("#[cfg(test)] mod tests { fn f() { x = 1; } }"), [""; 0]);
        assert_eq!(changes("fn f() { if !self.has(Bug::Late) { x = 1; } }"), ["left out: x = 1"]);
    }

    #[test]
    fn what_does_not_compile_stays_as_it_was() {
        let code = "fn f() { x = 1; y = 2; }";
        let both = mutated(code, &[]);
        assert!(both.text.contains("on(1) { x = 1; }") && both.text.contains("on(2) { y = 2; }"), "{}", both.text);
        let second = mutated(code, &["1\t10\tleft out: x = 1"]);
        assert!(second.text.contains("{ x = 1; if") && second.text.contains("on(2) { y = 2; }"), "{}", second.text);
        let at = second.text.find("y = 2").unwrap();
        assert_eq!(second.original(at), code.find("y = 2").unwrap());
    }
}
