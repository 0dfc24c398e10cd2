//! The expansion of `#[outlined]`.

use proc_macro::{Group, Ident, TokenStream, TokenTree};
use quote::{ToTokens, format_ident, quote};
use syn::{FnArg, ImplItem, ImplItemFn, ItemImpl, parse_quote};

/// The lifetime that `#[async_trait]` gives to a future.
const FUTURE_LIFETIME: &str = "async_trait";
/// It names the lifetimes of borrowed arguments with this prefix and a number.
const ARGUMENT_LIFETIME: &str = "life";

pub(crate) fn expand(mut block: ItemImpl) -> TokenStream {
    let (port, _) = block
        .trait_
        .as_ref()
        .expect("`#[outlined]` is for the `impl` of a trait");
    let port = port.segments.last().expect("a path has a segment");
    let suffix = port.ident.to_string().to_lowercase();

    let methods = block.items.iter_mut().filter_map(|item| match item {
        ImplItem::Fn(method) if was_async(method) => Some(method),
        _ => None,
    });
    let bodies: Vec<ImplItemFn> = methods
        .map(|method| move_body_out(method, &suffix))
        .collect();

    let owner = &block.self_ty;
    let mut output = TokenStream::from(quote!(#block));
    output.extend(with_one_lifetime(
        quote!(impl #owner { #(#bodies)* }).into(),
    ));
    output
}

fn was_async(method: &ImplItemFn) -> bool {
    let mut lifetimes = method.sig.generics.lifetimes();
    lifetimes.any(|parameter| parameter.lifetime.ident == FUTURE_LIFETIME)
}

/// Returns a function with the method's body and without its bounds. The method then only calls that function.
fn move_body_out(method: &mut ImplItemFn, suffix: &str) -> ImplItemFn {
    let mut function = method.clone();
    let name = format_ident!("{}_of_{suffix}", method.sig.ident);
    function.sig.ident = name.clone();
    function.sig.generics = parse_quote!(<'async_trait>);

    // An argument may be a pattern such as `_`, which can't be passed on.
    let mut arguments = Vec::new();
    for (position, input) in method.sig.inputs.iter_mut().enumerate() {
        arguments.push(match input {
            FnArg::Receiver(receiver) => receiver.self_token.to_token_stream(),
            FnArg::Typed(argument) => {
                let name = format_ident!("argument_{position}");
                *argument.pat = parse_quote!(#name);
                name.to_token_stream()
            }
        });
    }

    method.block = parse_quote!({ Self::#name(#(#arguments),*) });
    function
}

/// Replaces the lifetime of every argument with that of the future.
fn with_one_lifetime(tokens: TokenStream) -> TokenStream {
    let mut follows_apostrophe = false;
    let mut output = Vec::new();
    for token in tokens {
        let is_lifetime = follows_apostrophe;
        follows_apostrophe = matches!(&token, TokenTree::Punct(mark) if *mark == '\'');
        output.push(match token {
            TokenTree::Group(group) => {
                let mut replaced = Group::new(group.delimiter(), with_one_lifetime(group.stream()));
                replaced.set_span(group.span());
                replaced.into()
            }
            TokenTree::Ident(name)
                if is_lifetime && name.to_string().starts_with(ARGUMENT_LIFETIME) =>
            {
                Ident::new(FUTURE_LIFETIME, name.span()).into()
            }
            other => other,
        });
    }
    output.into_iter().collect()
}
