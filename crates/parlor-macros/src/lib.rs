//! The attribute that lets a type hand a whole port to another.

use proc_macro::TokenStream;
use quote::quote;
use syn::{FnArg, ItemTrait, TraitItem, parse_macro_input};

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
