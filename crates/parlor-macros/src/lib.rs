//! Macros that let a type hand a whole port to another, and that keep the program's build short.

mod outline;

use proc_macro::{Delimiter, Group, TokenStream, TokenTree};
use quote::quote;
use syn::{FnArg, ItemImpl, ItemTrait, TraitItem, parse_macro_input};

/// Implements a trait of `parlor-ports` for every `Delegate` of it, by forwarding each method.
///
/// Write it below `#[async_trait]`, so that a future is handed on and not boxed a second time.
#[proc_macro_attribute]
pub fn delegable(_: TokenStream, item: TokenStream) -> TokenStream {
    let port = parse_macro_input!(item as ItemTrait);
    let name = &port.ident;
    let supertraits = &port.supertraits;
    let methods = port.items.iter().filter_map(|item| {
        let TraitItem::Fn(method) = item else {
            return None;
        };
        let signature = &method.sig;
        let method = &signature.ident;
        let arguments = signature.inputs.iter().filter_map(|input| match input {
            FnArg::Typed(argument) => Some(&argument.pat),
            FnArg::Receiver(_) => None,
        });
        let output = &signature.output;
        let can_fail = quote!(#output).to_string().contains("PortResult");
        // A method that can fail first asks `admit`, so that the delegating type can refuse the call.
        let admission = can_fail.then(|| {
            quote! {
                    if let Err(refusal) = self.admit(stringify!(#method)) {
                        return Box::pin(std::future::ready(Err(refusal)));
                    }
            }
        });
        Some(quote! {
            #signature {
                #admission
                #name::#method(self.delegate(), #(#arguments),*)
            }
        })
    });
    quote! {
        #port

        #[automatically_derived]
        #[diagnostic::do_not_recommend]
        impl<T: crate::Delegate<dyn #name, To: #name> + #supertraits> #name for T {
            #(#methods)*
        }
    }
    .into()
}

/// Makes an `impl` with `#[async_trait]` quicker to compile, and changes nothing else. Write it below that attribute.
///
/// `#[async_trait]` gives every method bounds on its lifetimes. Under such bounds, rustc doesn't cache its proof that a
/// future is `Send` (rust-lang/rust#157595), so it examines every type that a method can reach anew, which takes seconds
/// for a large service. This moves the body of each method to a private function that needs no bounds.
///
/// The type must belong to the crate, and neither it nor its methods may be generic.
#[proc_macro_attribute]
pub fn outlined(_: TokenStream, item: TokenStream) -> TokenStream {
    outline::expand(parse_macro_input!(item as ItemImpl))
}

/// Declares a route, with the arguments of `utoipa::path`. They must begin with the method and `path = ".."`.
///
/// Only unit tests get the rest, because only they derive the OpenAPI document.
#[proc_macro_attribute]
pub fn operation(arguments: TokenStream, handler: TokenStream) -> TokenStream {
    /// The method, a comma, `path`, an equals sign and the text.
    const ROUTE_TOKENS: usize = 5;

    let route = arguments.clone().into_iter().take(ROUTE_TOKENS).collect();
    let mut output = conditional_attribute(quote!(test, utoipa::path).into(), arguments);
    output.extend(conditional_attribute(
        quote!(not(test), utoipa::path).into(),
        route,
    ));
    output.extend(handler);
    output
}

/// Builds `#[cfg_attr(HEAD(ARGUMENTS))]`.
fn conditional_attribute(head: TokenStream, arguments: TokenStream) -> TokenStream {
    let call = with_group(head, Delimiter::Parenthesis, arguments);
    let condition = with_group(quote!(cfg_attr).into(), Delimiter::Parenthesis, call);
    with_group(quote!(#).into(), Delimiter::Bracket, condition)
}

fn with_group(mut head: TokenStream, delimiter: Delimiter, inside: TokenStream) -> TokenStream {
    head.extend([TokenTree::Group(Group::new(delimiter, inside))]);
    head
}

/// Accepts the attributes of utoipa's derives, and derives nothing.
#[proc_macro_derive(Undescribed, attributes(schema, param, into_params, serde))]
pub fn undescribed(_: TokenStream) -> TokenStream {
    TokenStream::new()
}
